package io.shareddb.server.chaos;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;

/** A workload that increments counters. Only the final values show how many increments were applied. */
final class Counters implements Workload {
    private static final int COUNTERS = 8;

    private final History history;
    private final AtomicLongArray committed = new AtomicLongArray(COUNTERS);
    private final AtomicLongArray unknown = new AtomicLongArray(COUNTERS);

    Counters(History history) {
        this.history = history;
    }

    @Override
    public String name() {
        return "count";
    }

    @Override
    public void prepare(Statement statement) throws SQLException {
        statement.execute("CREATE TABLE counters (id INT PRIMARY KEY, n BIGINT NOT NULL)");
        for (int counter = 0; counter < COUNTERS; counter++) {
            statement.execute("INSERT INTO counters VALUES (" + counter + ", 0)");
        }
    }

    @Override
    public Session session(int client, int node, Connection connection) throws SQLException {
        PreparedStatement increment = connection.prepareStatement("UPDATE counters SET n = n + 1 WHERE id = ?");
        return () -> {
            int counter = ThreadLocalRandom.current().nextInt(COUNTERS);
            increment.setInt(1, counter);
            History.Attempt attempt = history.begin(name(), node, "counter " + counter);
            try {
                increment.executeUpdate();
                attempt.committed();
                committed.incrementAndGet(counter);
                return true;
            } catch (SQLException e) {
                if (attempt.failed(e, true) == Outcome.UNKNOWN) {
                    unknown.incrementAndGet(counter);
                }
                return !Outcome.isConnectionLost(e);
            }
        };
    }

    @Override
    public void check(Statement statement) throws SQLException {
        for (int counter = 0; counter < COUNTERS; counter++) {
            long found = Rows.number(statement, "SELECT n FROM counters WHERE id = " + counter);
            long min = committed.get(counter);
            long max = min + unknown.get(counter);
            if (found < min || found > max) {
                history.recordViolation(
                        "count: counter " + counter + " is " + found + " (expected: " + min + " to " + max + ")");
            }
        }
    }
}
