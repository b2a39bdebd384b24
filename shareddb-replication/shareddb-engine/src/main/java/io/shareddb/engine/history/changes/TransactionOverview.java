package io.shareddb.engine.history.changes;

import java.util.List;

/**
 * A summary of the changes that a transaction made.
 *
 * @param seq the sequence number
 * @param timestampMillis the commit time on the leader, in milliseconds since 1970
 * @param transactionId the transaction id assigned by the engine that executed the transaction
 * @param bytes the size of the transaction in the log
 * @param tables the tables with changed rows, in the order of their first change
 * @param statements the statements that are logged as text, such as DDL; may be truncated
 * @param complete whether the whole transaction was read; if false, the counts cover only its beginning
 */
public record TransactionOverview(
        long seq,
        long timestampMillis,
        String transactionId,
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

    /**
     * The numbers of rows that a transaction changed in one table.
     *
     * @param name the table, as {@code database.table}
     * @param inserted the number of inserted rows
     * @param updated the number of updated rows
     * @param deleted the number of deleted rows
     */
    public record TableCounts(String name, long inserted, long updated, long deleted) {

        /** Returns the sum of these counts and {@code other}, which must refer to the same table. */
        public TableCounts plus(TableCounts other) {
            return new TableCounts(name, inserted + other.inserted, updated + other.updated, deleted + other.deleted);
        }

        /** Returns the total number of changed rows. */
        public long rows() {
            return inserted + updated + deleted;
        }
    }
}
