package io.shareddb.engine.mysql.author;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.log.io.DaemonThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs queries that need the engine's lock on its accounts while the capture is paused. A later change of accounts
 * holds that lock until the capture continues, so the queries run on a thread of their own, and may be abandoned.
 * Thread-safe.
 */
final class AccountReader implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AccountReader.class);

    private static final Duration USUAL_WAIT = Duration.ofMillis(100);
    private static final Duration MAX_WAIT = Duration.ofSeconds(2);

    /** The creator of a routine gets privileges on it, so that is a change of accounts too. */
    private static final String ACCOUNT_CHANGES = "SELECT 1 FROM information_schema.processlist"
            + " WHERE info NOT LIKE 'SELECT %' AND LEFT(info, 999)"
            + " RLIKE '\\\\b(GRANT|REVOKE|USER|ROLE|PASSWORD|PRIVILEGES|PROCEDURE|FUNCTION)\\\\b' AND id<>";

    private final DataSource engine;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(DaemonThreads.factory("ddl-accounts"));

    AccountReader(DataSource engine) {
        this.engine = engine;
    }

    /**
     * Returns the result of {@code query}, or empty if it fails or waits for a change of accounts.
     *
     * @param observer a session that needs no lock
     * @param authorId the connection of the statement before which the capture has paused
     */
    <T> Optional<T> read(AdminSession observer, long authorId, Function<AdminSession, T> query) {
        Future<T> result = thread.submit(() -> {
            try (AdminSession session = AdminSession.open(engine, MAX_WAIT)) {
                return query.apply(session);
            }
        });
        try {
            try {
                return Optional.of(result.get(USUAL_WAIT.toMillis(), TimeUnit.MILLISECONDS));
            } catch (TimeoutException e) {
                boolean blocked = observer.row(ACCOUNT_CHANGES + authorId).isPresent();
                return blocked ? Optional.empty() : Optional.of(result.get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS));
            }
        } catch (TimeoutException | ExecutionException | EngineException e) {
            log.warn("cannot read the context of a schema change: {}", e.toString());
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } finally {
            result.cancel(false);
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
