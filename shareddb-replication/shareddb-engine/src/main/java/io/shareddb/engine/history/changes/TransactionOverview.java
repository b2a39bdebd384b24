package io.shareddb.engine.history.changes;

import java.util.List;

/**
 * A summary of the changes that a transaction made.
 *
 * @param seq the sequence number
 * @param timestampMillis the commit time on the leader, in milliseconds since 1970
 * @param gtid the transaction id assigned by the engine that executed the transaction
 * @param bytes the size of the transaction in the log
 * @param tables the tables with changed rows, in the order of their first change
 * @param statements the statements that are logged as text, such as DDL; may be truncated
 * @param complete whether the whole transaction was read; if false, the counts cover only its beginning
 */
public record TransactionOverview(
        long seq,
        long timestampMillis,
        String gtid,
        long bytes,
        List<TableCounts> tables,
        List<LoggedStatement> statements,
        boolean complete) {
    /**
     * A statement that is logged as text.
     *
     * @param database the default database of the statement, or empty if there was none
     */
    public record LoggedStatement(String database, String text) {}

    public TransactionOverview {
        tables = List.copyOf(tables);
        statements = List.copyOf(statements);
    }

    public long rows() {
        return tables.stream().mapToLong(TableCounts::rows).sum();
    }
}
