package io.shareddb.server.chaos;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A workload in which clients read a counter, increment it and write it back, either under a row lock or with an
 * optimistic version check.
 *
 * <p>No update may be lost. A session must never see a counter decrease, regardless of the node or transaction in which
 * it reads.
 */
final class ReadModifyWrites implements Workload {
    private static final int COUNTERS = 6;

    private final History history;
    private final AtomicLongArray committedIncrements = new AtomicLongArray(COUNTERS);
    private final AtomicLongArray unknownIncrements = new AtomicLongArray(COUNTERS);

    ReadModifyWrites(History history) {
        this.history = history;
    }

    @Override
    public String name() {
        return "modify";
    }

    @Override
    public void prepare(Statement statement) throws SQLException {
        statement.execute("CREATE TABLE versions (id INT PRIMARY KEY, n BIGINT NOT NULL, version BIGINT NOT NULL)");
        for (int counter = 0; counter < COUNTERS; counter++) {
            statement.execute("INSERT INTO versions VALUES (" + counter + ", 0, 0)");
        }
    }

    @Override
    public Session session(int client, int node, Connection connection) throws SQLException {
        return new CounterSession(node, connection);
    }

    /** The workload of one connection. Not thread-safe. */
    private final class CounterSession implements Session {
        private final int node;
        private final Connection connection;
        private final PreparedStatement plainSelect;
        private final PreparedStatement lockingSelect;
        private final PreparedStatement write;
        private final long[] lastSeenVersions = new long[COUNTERS];

        CounterSession(int node, Connection connection) throws SQLException {
            this.node = node;
            this.connection = connection;
            plainSelect = connection.prepareStatement("SELECT n, version FROM versions WHERE id = ?");
            lockingSelect = connection.prepareStatement("SELECT n, version FROM versions WHERE id = ? FOR UPDATE");
            write = connection.prepareStatement(
                    "UPDATE versions SET n = ?, version = version + 1 WHERE id = ? AND version = ?");
        }

        @Override
        public boolean step() {
            int counter = ThreadLocalRandom.current().nextInt(COUNTERS);
            boolean useLock = ThreadLocalRandom.current().nextBoolean();
            History.Attempt attempt = history.begin(name(), node, (useLock ? "locking " : "optimistic ") + counter);
            boolean commitSent = false;
            try {
                connection.setAutoCommit(!useLock);
                long[] found = read(useLock ? lockingSelect : plainSelect, counter);
                commitSent = !useLock;
                boolean written = write(counter, found);
                if (useLock) {
                    commitSent = true;
                    connection.commit();
                }
                if (written) {
                    attempt.committed();
                    committedIncrements.incrementAndGet(counter);
                    lastSeenVersions[counter] = found[1] + 1;
                } else if (useLock) {
                    history.recordViolation(
                            "modify: node " + node + " let another session change locked counter " + counter);
                }
            } catch (SQLException e) {
                if (attempt.failed(e, commitSent) == Outcome.UNKNOWN) {
                    unknownIncrements.incrementAndGet(counter);
                }
                return !Outcome.isConnectionLost(e) && resetConnection();
            }
            return resetConnection();
        }

        private long[] read(PreparedStatement statement, int counter) throws SQLException {
            statement.setInt(1, counter);
            try (ResultSet row = statement.executeQuery()) {
                row.next();
                long[] found = {row.getLong(1), row.getLong(2)};
                if (found[1] < lastSeenVersions[counter]) {
                    history.recordViolation("modify: node " + node + " shows version " + found[1] + " of counter "
                            + counter + " after the same session read or wrote " + lastSeenVersions[counter]);
                }
                if (found[0] != found[1]) {
                    history.recordViolation("modify: node " + node + " shows counter " + counter + " as " + found[0]
                            + " in version " + found[1]);
                }
                lastSeenVersions[counter] = Math.max(lastSeenVersions[counter], found[1]);
                return found;
            }
        }

        private boolean write(int counter, long[] found) throws SQLException {
            write.setLong(1, found[0] + 1);
            write.setInt(2, counter);
            write.setLong(3, found[1]);
            return write.executeUpdate() == 1;
        }

        /** Rolls back any transaction that an error left open, and returns whether the connection is still usable. */
        private boolean resetConnection() {
            try {
                if (!connection.getAutoCommit()) {
                    connection.rollback();
                    connection.setAutoCommit(true);
                }
                return true;
            } catch (SQLException e) {
                return false;
            }
        }
    }

    @Override
    public void check(Statement statement) throws SQLException {
        for (int counter = 0; counter < COUNTERS; counter++) {
            long found = Rows.number(statement, "SELECT n FROM versions WHERE id = " + counter);
            long min = committedIncrements.get(counter);
            long max = min + unknownIncrements.get(counter);
            if (found < min || found > max) {
                history.recordViolation(
                        "modify: counter " + counter + " is " + found + " (expected: " + min + " to " + max + ")");
            }
        }
    }
}
