package io.shareddb.server.chaos;

import io.shareddb.server.chaos.SqlChaos.Dialect;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A workload that inserts each row once. The table has no constraint against duplicates, so only the cluster prevents
 * them.
 */
final class UniqueInserts implements Workload {
    private final History history;
    private final Dialect dialect;
    private final ReportedOutcomes outcomes = new ReportedOutcomes();
    private final AtomicInteger nextNumber = new AtomicInteger();

    UniqueInserts(History history, Dialect dialect) {
        this.history = history;
        this.dialect = dialect;
    }

    @Override
    public String name() {
        return "insert";
    }

    @Override
    public void prepare(Statement statement) throws SQLException {
        statement.execute("CREATE TABLE inserts (id " + dialect.generatedKey() + " PRIMARY KEY,"
                + " name VARCHAR(40) NOT NULL, at TIMESTAMP(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6))");
    }

    @Override
    public Session session(int client, int node, Connection connection) throws SQLException {
        PreparedStatement insert = connection.prepareStatement("INSERT INTO inserts (name) VALUES (?)");
        return () -> {
            String name = client + "." + nextNumber.incrementAndGet();
            insert.setString(1, name);
            return outcomes.execute(name, insert, history.begin(name(), node, name));
        };
    }

    @Override
    public void check(Statement statement) throws SQLException {
        outcomes.contradictions(Rows.column(statement, "SELECT name FROM inserts"))
                .forEach(contradiction -> history.recordViolation("insert: " + contradiction));
    }
}
