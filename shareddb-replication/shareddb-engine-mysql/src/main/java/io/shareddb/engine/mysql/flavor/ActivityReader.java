package io.shareddb.engine.mysql.flavor;

import io.shareddb.engine.monitor.ConnectionActivity;
import io.shareddb.engine.monitor.ConnectionActivity.OpenTransaction;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Reads the activity of connections from tables that all engines have. Stateless.
 *
 * @param rowsReadColumn the {@code PROCESSLIST} column with the number of rows read, or {@code NULL} if there is none
 * @param locks reads the lock waits between transactions; called only while a transaction is waiting
 */
public record ActivityReader(String rowsReadColumn, LockWaits locks) {
    private static final int QUERY_TIMEOUT_SECONDS = 2;

    private static final String TRANSACTIONS = "SELECT trx_id, trx_mysql_thread_id,"
            + " TIMESTAMPDIFF(MICROSECOND, trx_started, NOW(6)) DIV 1000, trx_rows_modified, trx_state = 'LOCK WAIT'"
            + " FROM information_schema.INNODB_TRX WHERE trx_mysql_thread_id > 0";

    /** Reads the lock waits between transactions. */
    @FunctionalInterface
    public interface LockWaits {
        /** Returns pairs of transaction ids. A waiting transaction may appear in several pairs. */
        List<Wait> read(Statement statement) throws SQLException;
    }

    /**
     * A wait for a lock that another transaction holds or also waits for.
     *
     * @param waiting the id of the waiting transaction
     * @param blocking the id of the blocking transaction
     */
    public record Wait(String waiting, String blocking) {}

    private record Transaction(long connection, OpenTransaction state) {}

    /**
     * Returns the activity of all connections. {@code administration} must have the privilege to see them, and is not
     * closed. Blocks.
     */
    public List<ConnectionActivity> read(Connection administration) throws SQLException {
        try (Statement statement = administration.createStatement()) {
            statement.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
            Map<String, Transaction> transactions = readTransactions(statement);
            boolean anyWaiting =
                    transactions.values().stream().anyMatch(open -> open.state().waits());
            Map<Long, Long> blockers = anyWaiting ? findBlockers(transactions, locks.read(statement)) : Map.of();
            Map<Long, OpenTransaction> byConnection = new HashMap<>();
            transactions.values().forEach(found -> byConnection.put(found.connection(), found.state()));
            List<ConnectionActivity> connections = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery(
                    "SELECT ID, STATE, " + rowsReadColumn + " FROM information_schema.PROCESSLIST")) {
                while (rows.next()) {
                    long id = rows.getLong(1);
                    String state = Objects.requireNonNullElse(rows.getString(2), "");
                    long rowsRead = rows.getLong(3);
                    OpenTransaction transaction = byConnection.get(id);
                    connections.add(new ConnectionActivity(
                            id,
                            state,
                            rows.wasNull() ? null : rowsRead,
                            transaction,
                            blockers.getOrDefault(id, 0L),
                            (transaction != null && transaction.waits()) || isLockWait(state),
                            state.contains("semi-sync ACK")));
                }
            }
            return connections;
        }
    }

    private static boolean isLockWait(String state) {
        return state.equals("User lock") || (state.startsWith("Waiting for") && state.endsWith("lock"));
    }

    private static Map<String, Transaction> readTransactions(Statement statement) throws SQLException {
        Map<String, Transaction> found = new HashMap<>();
        try (ResultSet rows = statement.executeQuery(TRANSACTIONS)) {
            while (rows.next()) {
                OpenTransaction state =
                        new OpenTransaction(Math.max(0, rows.getLong(3)), rows.getLong(4), rows.getBoolean(5));
                found.put(rows.getString(1), new Transaction(rows.getLong(2), state));
            }
        }
        return found;
    }

    /**
     * Maps each waiting connection to its blocker. Other waiters for the same lock also count as blockers, so a blocker
     * that is not waiting itself is preferred.
     */
    private static Map<Long, Long> findBlockers(Map<String, Transaction> transactions, List<Wait> waits) {
        Map<Long, Long> blockers = new HashMap<>();
        for (boolean blockerWaits : new boolean[] {false, true}) {
            for (Wait wait : waits) {
                Transaction waiter = transactions.get(wait.waiting());
                Transaction blocker = transactions.get(wait.blocking());
                if (waiter != null && blocker != null && blocker.state().waits() == blockerWaits) {
                    blockers.putIfAbsent(waiter.connection(), blocker.connection());
                }
            }
        }
        return blockers;
    }

    /** Runs a query that returns the ids of waiting and blocking transactions, in that column order. */
    public static List<Wait> readWaits(Statement statement, String sql) throws SQLException {
        List<Wait> waits = new ArrayList<>();
        try (ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                waits.add(new Wait(rows.getString(1), rows.getString(2)));
            }
        }
        return waits;
    }
}
