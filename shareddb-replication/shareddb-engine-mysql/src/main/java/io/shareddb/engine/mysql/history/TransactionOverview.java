package io.shareddb.engine.mysql.history;

import java.util.List;

/**
 * What a transaction did, in short.
 *
 * @param seq its sequence number
 * @param timestampMillis when the leader committed it, since 1970
 * @param gtid of the engine that executed it
 * @param bytes of its events
 * @param tables with rows that it changed, in the order of their first change
 * @param statements that it carries as text, such as changes of definitions; shortened
 * @param complete whether all of it was looked at; else the counts are of its beginning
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
     * A statement that the log holds as text.
     *
     * @param database current when it ran; empty for none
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
