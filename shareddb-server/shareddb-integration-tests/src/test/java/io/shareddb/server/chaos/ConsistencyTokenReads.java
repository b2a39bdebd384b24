package io.shareddb.server.chaos;

import io.shareddb.junit.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A workload that writes a row through one node and reads it through another node with a consistency token. The token
 * applies either to the rest of the session or to one statement.
 */
final class ConsistencyTokenReads implements Workload {
    private final History history;
    private final TestCluster cluster;
    private final String database;
    private final AtomicInteger nextId = new AtomicInteger();

    ConsistencyTokenReads(History history, TestCluster cluster, String database) {
        this.history = history;
        this.cluster = cluster;
        this.database = database;
    }

    @Override
    public String name() {
        return "token";
    }

    @Override
    public void prepare(Statement statement) throws SQLException {
        statement.execute("CREATE TABLE tokens (id INT PRIMARY KEY)");
    }

    @Override
    public Session session(int client, int node, Connection connection) throws SQLException {
        Statement statement = connection.createStatement();
        return () -> {
            int id = nextId.incrementAndGet();
            History.Attempt attempt = history.begin(name(), node, "row " + id);
            long seq;
            try {
                statement.executeUpdate("INSERT INTO tokens VALUES (" + id + ")");
                seq = Rows.number(statement, "SELECT @@shareddb_seq");
                attempt.committed();
            } catch (SQLException e) {
                attempt.failed(e, true);
                return !Outcome.isConnectionLost(e);
            }
            verifyVisible(
                    id,
                    seq,
                    (node
                                    + 1
                                    + ThreadLocalRandom.current()
                                            .nextInt(cluster.nodes().size() - 1))
                            % cluster.nodes().size());
            return true;
        };
    }

    /** Checks that another node returns the row. A node that cannot be queried is not a violation. */
    private void verifyVisible(int id, long seq, int otherNode) {
        boolean statementOnly = ThreadLocalRandom.current().nextBoolean();
        try (Connection connection = cluster.node(otherNode).connect(database, "");
                Statement statement = connection.createStatement()) {
            if (!statementOnly) {
                statement.execute("SET @@shareddb_min_seq = " + seq);
            }
            String hint = statementOnly ? "/* shareddb: consistency=eventual, min_seq=" + seq + " */ " : "";
            if (Rows.number(statement, "SELECT " + hint + "COUNT(*) FROM tokens WHERE id = " + id) != 1) {
                history.recordViolation(
                        "token: node " + otherNode + " does not show row " + id + ", which is in seq " + seq);
            }
        } catch (SQLException e) {
            history.recordEvent("unseen", "row " + id + " at node " + otherNode + ": " + e.getMessage());
        }
    }

    @Override
    public void check(Statement statement) {
        // Each row was already verified right after its insert.
    }
}
