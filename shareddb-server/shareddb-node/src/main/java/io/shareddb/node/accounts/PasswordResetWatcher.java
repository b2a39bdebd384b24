package io.shareddb.node.accounts;

import io.shareddb.api.admin.audit.AuditWriter;
import io.shareddb.api.peer.ClusterService.PasswordRequest;
import io.shareddb.api.peer.ClusterService.PasswordResult;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.Failures;
import io.shareddb.log.io.IdleDetector;
import io.shareddb.log.io.RepeatedTask;
import io.shareddb.node.layout.PasswordInbox;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Polls the node's data directory for password reset requests, executes them and writes the responses. Thread-safe. */
public final class PasswordResetWatcher implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int TIMEOUT_SECONDS = 25;

    private final PasswordInbox inbox;
    private final AuditWriter audit;
    private final Function<PasswordRequest, CompletionStage<PasswordResult>> resetPassword;
    private final ScheduledExecutorService scheduler =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("password-requests"));

    public PasswordResetWatcher(
            PasswordInbox inbox,
            Function<PasswordRequest, CompletionStage<PasswordResult>> resetPassword,
            AuditWriter audit,
            IdleDetector idleDetector) {
        this.audit = audit;
        this.inbox = inbox;
        this.resetPassword = resetPassword;
        RepeatedTask.schedule(scheduler, idleDetector, POLL_INTERVAL, "answer a password reset request", this::poll);
    }

    private void poll() throws IOException {
        Optional<PasswordRequest> request = inbox.pollRequest();
        if (request.isPresent()) {
            inbox.respond(execute(request.get()));
        }
    }

    private PasswordInbox.ResetResponse execute(PasswordRequest request) {
        try {
            PasswordResult result = resetPassword
                    .apply(request)
                    .toCompletableFuture()
                    .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
            audit.addLocal("reset-password", (result.created() ? "Create account " : "Reset password of ") + request);
            return new PasswordInbox.ResetResponse(null, result.created());
        } catch (RuntimeException e) {
            return new PasswordInbox.ResetResponse(
                    String.valueOf(Failures.unwrap(e).getMessage()), false);
        }
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }
}
