package io.shareddb.node.accounts;

import io.shareddb.api.admin.audit.AuditWriter;
import io.shareddb.cluster.peer.Failures;
import io.shareddb.cluster.peer.PasswordRequest;
import io.shareddb.cluster.peer.PasswordResult;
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
public final class PasswordDesk implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PasswordDesk.class);
    private static final int LOOK_MILLIS = 500;
    private static final int LIMIT_SECONDS = 25;

    private final PasswordInbox inbox;
    private final AuditWriter audit;
    private final Function<PasswordRequest, CompletionStage<PasswordResult>> operation;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread made = new Thread(task, "password-requests");
        made.setDaemon(true);
        return made;
    });

    public PasswordDesk(
            PasswordInbox inbox,
            Function<PasswordRequest, CompletionStage<PasswordResult>> operation,
            AuditWriter audit) {
        this.audit = audit;
        this.inbox = inbox;
        this.operation = operation;
        var unused = thread.scheduleWithFixedDelay(this::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void look() {
        try {
            Optional<PasswordRequest> request = inbox.request();
            if (request.isPresent()) {
                inbox.reply(answer(request.get()));
            }
        } catch (IOException | RuntimeException e) {
            log.warn("cannot answer a password reset request: {}", FailureText.of(e));
        }
    }

    private PasswordInbox.Answer answer(PasswordRequest request) {
        try {
            PasswordResult result = operation
                    .apply(request)
                    .toCompletableFuture()
                    .orTimeout(LIMIT_SECONDS, TimeUnit.SECONDS)
                    .join();
            audit.addLocal("reset-password", (result.created() ? "Create account " : "Reset password of ") + request);
            return new PasswordInbox.Answer(null, result.created());
        } catch (RuntimeException e) {
            return new PasswordInbox.Answer(String.valueOf(Failures.cause(e).getMessage()), false);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
