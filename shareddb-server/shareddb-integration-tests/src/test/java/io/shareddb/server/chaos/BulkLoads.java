package io.shareddb.server.chaos;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A PostgreSQL workload that occasionally writes a megabyte in one statement. The WAL of such a load spans many pages
 * and several log entries, so faults also hit the middle of a transaction.
 */
final class BulkLoads implements Workload {
    private static final int ROWS = 1000;
    private static final int STEPS_PER_LOAD = 100;

    private final History history;
    private final ReportedOutcomes outcomes = new ReportedOutcomes();
    private final AtomicInteger steps = new AtomicInteger();

    BulkLoads(History history) {
        this.history = history;
    }

    @Override
    public String name() {
        return "bulk";
    }

    @Override
    public void prepare(Statement statement) throws SQLException {
        statement.execute("CREATE TABLE loads (name text, n int, payload text, PRIMARY KEY (name, n))");
    }

    @Override
    public Session session(int client, int node, Connection connection) throws SQLException {
        PreparedStatement load = connection.prepareStatement(
                "INSERT INTO loads SELECT ?, n, repeat(md5(n::text), 32) FROM generate_series(1, " + ROWS + ") n");
        return () -> {
            int step = steps.getAndIncrement();
            if (step % STEPS_PER_LOAD != 0) {
                return true;
            }
            String name = "load." + step;
            load.setString(1, name);
            return outcomes.execute(name, load, history.begin(name(), node, name));
        };
    }

    @Override
    public void check(Statement statement) throws SQLException {
        outcomes.contradictions(Rows.column(statement, "SELECT DISTINCT name FROM loads"))
                .forEach(contradiction -> history.recordViolation("bulk: " + contradiction));
        Rows.column(statement, "SELECT name FROM loads GROUP BY name HAVING count(*) <> " + ROWS)
                .forEach(name -> history.recordViolation("bulk: " + name + " is incomplete"));
    }
}
