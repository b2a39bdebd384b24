package io.shareddb.server.chaos;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A workload that transfers money between accounts in multi-statement transactions. Each client regularly checks the
 * total balance.
 */
final class BankTransfers implements Workload {
    private static final int ACCOUNTS = 20;
    private static final int OPENING_BALANCE = 1_000;
    private static final int READ_EVERY = 3;

    private final History history;
    private final ReportedOutcomes outcomes = new ReportedOutcomes();
    private final AtomicInteger sequence = new AtomicInteger();

    BankTransfers(History history) {
        this.history = history;
    }

    @Override
    public String name() {
        return "bank";
    }

    @Override
    public void prepare(Statement statement) throws SQLException {
        statement.execute("CREATE TABLE accounts (id INT PRIMARY KEY, balance INT NOT NULL)");
        statement.execute("CREATE TABLE transfers (name VARCHAR(40) NOT NULL, source INT NOT NULL, target INT NOT NULL,"
                + " amount INT NOT NULL)");
        statement.execute("CREATE INDEX by_source ON transfers (source)");
        statement.execute("CREATE INDEX by_target ON transfers (target)");
        for (int account = 0; account < ACCOUNTS; account++) {
            statement.execute("INSERT INTO accounts VALUES (" + account + ", " + OPENING_BALANCE + ")");
        }
    }

    @Override
    public Session session(int client, int node, Connection connection) throws SQLException {
        Statement statement = connection.createStatement();
        return () -> {
            int number = sequence.incrementAndGet();
            if (number % READ_EVERY == 0) {
                return checkTotal(node, statement);
            }
            return transfer(client + "." + number, node, connection, statement);
        };
    }

    private boolean checkTotal(int node, Statement statement) throws SQLException {
        try {
            long sum = Rows.number(statement, "SELECT SUM(balance) FROM accounts");
            if (sum != (long) ACCOUNTS * OPENING_BALANCE) {
                history.recordViolation("bank: node " + node + " shows a sum of " + sum + " (expected: "
                        + ACCOUNTS * OPENING_BALANCE + ")");
            }
            return true;
        } catch (SQLException e) {
            return !Outcome.isConnectionLost(e);
        }
    }

    private boolean transfer(String name, int node, Connection connection, Statement statement) {
        int source = ThreadLocalRandom.current().nextInt(ACCOUNTS);
        int target = (source + 1 + ThreadLocalRandom.current().nextInt(ACCOUNTS - 1)) % ACCOUNTS;
        int amount = ThreadLocalRandom.current().nextInt(1, 10);
        History.Attempt attempt = history.begin(name(), node, name);
        boolean commitRequested = false;
        try {
            connection.setAutoCommit(false);
            statement
                    .executeQuery("SELECT balance FROM accounts WHERE id IN (" + source + ", " + target
                            + ") ORDER BY id FOR UPDATE")
                    .close();
            statement.executeUpdate("UPDATE accounts SET balance = balance - " + amount + " WHERE id = " + source);
            statement.executeUpdate("UPDATE accounts SET balance = balance + " + amount + " WHERE id = " + target);
            statement.executeUpdate(
                    "INSERT INTO transfers VALUES ('" + name + "', " + source + ", " + target + ", " + amount + ")");
            commitRequested = true;
            connection.commit();
            attempt.committed();
            outcomes.recordCommit(name);
        } catch (SQLException e) {
            outcomes.recordOutcome(name, attempt.failed(e, commitRequested));
            if (Outcome.isConnectionLost(e)) {
                return false;
            }
        }
        return resetConnection(connection);
    }

    /** Rolls back any transaction that an error left open, and returns whether the connection is still usable. */
    private static boolean resetConnection(Connection connection) {
        try {
            connection.rollback();
            connection.setAutoCommit(true);
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    @Override
    public void check(Statement statement) throws SQLException {
        outcomes.contradictions(Rows.column(statement, "SELECT name FROM transfers"))
                .forEach(contradiction -> history.recordViolation("bank: " + contradiction));
        try (ResultSet mismatches =
                statement.executeQuery("SELECT id, balance, expected FROM (SELECT id, balance, " + OPENING_BALANCE
                        + " + COALESCE((SELECT SUM(amount) FROM transfers WHERE target = id), 0)"
                        + " - COALESCE((SELECT SUM(amount) FROM transfers WHERE source = id), 0) AS expected"
                        + " FROM accounts) AS a"
                        + " WHERE balance <> expected")) {
            while (mismatches.next()) {
                history.recordViolation("bank: account " + mismatches.getInt(1) + " holds " + mismatches.getInt(2)
                        + " (expected: " + mismatches.getInt(3) + " from its transfers)");
            }
        }
    }
}
