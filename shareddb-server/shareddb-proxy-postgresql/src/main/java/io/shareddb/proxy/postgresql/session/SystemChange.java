package io.shareddb.proxy.postgresql.session;

import io.shareddb.engine.postgresql.server.AlterSystem;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One {@code ALTER SYSTEM}, which the leader's node executes for the whole cluster. Event loop only. */
final class SystemChange {
    static final String TAG = "ALTER SYSTEM";

    private static final Logger log = LoggerFactory.getLogger(SystemChange.class);
    private static final int TIMEOUT_SECONDS = 60;
    private static final ErrorResponse UNKNOWN = ErrorResponse.error(
            "58000", "the outcome of ALTER SYSTEM is unknown; check it with shareddb engine-setting list");
    private static final ErrorResponse NO_ENGINE =
            ErrorResponse.error("57P03", "the leader's engine is not running; nothing was executed, try again");

    private final CompletableFuture<Optional<ErrorResponse>> outcome;

    /** Starts the change. The session's pump runs when it has ended. */
    SystemChange(Session session, AlterSystem statement) {
        Optional<PostgresServer> server = session.node().engine().server();
        String account = session.login().user();
        String role = currentRole(session.state().snapshot().settings(), account);
        // The change waits for other nodes, so it must not occupy a thread that checks logins.
        outcome = CompletableFuture.supplyAsync(
                        () -> server.isEmpty()
                                ? Optional.of(NO_ENGINE)
                                : execute(server.get(), statement, role, account),
                        Thread::startVirtualThread)
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(failure -> {
                    log.warn("ALTER SYSTEM has failed", failure);
                    return Optional.of(UNKNOWN);
                });
        var _ = outcome.thenRun(session.pump()::runLater);
    }

    /** Returns the role whose privileges count, from the settings that the engine has reported. */
    private static String currentRole(Map<String, String> settings, String account) {
        String role = settings.getOrDefault("role", "none");
        return role.equals("none") ? settings.getOrDefault("session_authorization", account) : role;
    }

    private static Optional<ErrorResponse> execute(
            PostgresServer server, AlterSystem statement, String role, String account) {
        try {
            server.alterSystem(statement, role, account);
            return Optional.empty();
        } catch (SQLException e) {
            return Optional.of(ErrorResponse.error(
                    Objects.requireNonNullElse(e.getSQLState(), "57P03"), String.valueOf(e.getMessage())));
        }
    }

    boolean isDone() {
        return outcome.isDone();
    }

    /** Returns the error of a change that {@link #isDone}, or empty if it has succeeded. */
    Optional<ErrorResponse> error() {
        return outcome.join();
    }
}
