package io.shareddb.node.accounts;

import io.shareddb.api.admin.audit.AuditWriter;
import io.shareddb.cluster.peer.AccountClient.PasswordRequest;
import io.shareddb.cluster.peer.AccountClient.PasswordResult;
import io.shareddb.cluster.peer.Failures;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import io.shareddb.node.layout.PasswordInbox;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the node's data directory for password reset requests, executes them and writes the responses. Thread-safe. */
public final class PasswordResetWatcher implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PasswordResetWatcher.class);
    private static final int POLL_INTERVAL_MILLIS = 500;
    private static final int TIMEOUT_SECONDS = 25;

    private final PasswordInbox inbox;
    private final AuditWriter audit;
    private final Function<PasswordRequest, CompletionStage<PasswordResult>> resetPassword;
    private final ScheduledExecutorService scheduler =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("password-requests"));

    public PasswordResetWatcher(
            PasswordInbox inbox,
            Function<PasswordRequest, CompletionStage<PasswordResult>> resetPassword,
            AuditWriter audit) {
        this.audit = audit;
        this.inbox = inbox;
        this.resetPassword = resetPassword;
        var unused = scheduler.scheduleWithFixedDelay(
                this::poll, POLL_INTERVAL_MILLIS, POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void poll() {
        try {
            Optional<PasswordRequest> request = inbox.pollRequest();
            if (request.isPresent()) {
                inbox.respond(execute(request.get()));
            }
        } catch (IOException | RuntimeException e) {
            log.warn("cannot answer a password reset request: {}", FailureText.of(e));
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
