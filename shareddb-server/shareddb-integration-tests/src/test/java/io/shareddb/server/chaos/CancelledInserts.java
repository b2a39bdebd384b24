package io.shareddb.server.chaos;

import io.shareddb.testing.Threads;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.postgresql.PGConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A workload that sends a cancel request at a random moment of each insert. PostgreSQL reports success for a commit
 * whose wait for the quorum was cancelled, so the proxy must confirm such a commit before the client hears of it.
 */
final class CancelledInserts implements Workload {
    /** Short delays hit a healthy commit. Long ones hit a commit that waits because of a fault. */
    private static final List<Integer> MAX_DELAYS_MICROS = List.of(2_000, 20_000, 400_000);

    private static final Logger log = LoggerFactory.getLogger(CancelledInserts.class);

    private final History history;
    private final ReportedOutcomes outcomes = new ReportedOutcomes();
    private final AtomicInteger nextNumber = new AtomicInteger();

    CancelledInserts(History history) {
        this.history = history;
    }

    @Override
    public String name() {
        return "cancel";
    }

    @Override
    public void prepare(Statement statement) throws SQLException {
        statement.execute("CREATE TABLE cancelled (name TEXT NOT NULL)");
    }

    @Override
    public Session session(int client, int node, Connection connection) throws SQLException {
        Statement statement = connection.createStatement();
        if (ThreadLocalRandom.current().nextBoolean()) {
            statement.execute("SET client_min_messages = error"); // Hides the warning about a cancelled wait.
        }
        return () -> {
            String name = client + "." + nextNumber.incrementAndGet();
            History.Attempt attempt = history.begin(name(), node, name);
            CompletableFuture<Void> cancellation = cancelSoon(connection.unwrap(PGConnection.class));
            try {
                statement.executeUpdate("INSERT INTO cancelled SELECT '" + name + "' FROM pg_sleep(random() / 100)");
                attempt.committed();
                outcomes.recordCommit(name);
                return true;
            } catch (SQLException e) {
                outcomes.recordOutcome(name, attempt.failed(e, true));
                return !Outcome.isConnectionLost(e);
            } finally {
                cancellation.join();
            }
        };
    }

    private static CompletableFuture<Void> cancelSoon(PGConnection connection) {
        Random random = ThreadLocalRandom.current();
        int delayMicros = random.nextInt(MAX_DELAYS_MICROS.get(random.nextInt(MAX_DELAYS_MICROS.size())));
        Executor delayed = CompletableFuture.delayedExecutor(delayMicros, TimeUnit.MICROSECONDS, Threads.PER_TASK);
        return CompletableFuture.runAsync(() -> cancel(connection), delayed);
    }

    private static void cancel(PGConnection connection) {
        try {
            connection.cancelQuery();
        } catch (SQLException e) {
            log.debug("the connection was lost before the cancel request: {}", e.getMessage());
        }
    }

    @Override
    public void check(Statement statement) throws SQLException {
        outcomes.contradictions(Rows.column(statement, "SELECT name FROM cancelled"))
                .forEach(contradiction -> history.recordViolation("cancel: " + contradiction));
    }
}
