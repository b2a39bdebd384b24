package io.shareddb.engine.snapshot;

/**
 * The engine's estimate of the size of a table.
 *
 * @param rows the number of rows
 * @param bytes the size of the rows, excluding secondary indexes
 */
public record TableSize(long rows, long bytes) {
    /** The size of a table for which no estimate is available. */
    public static final TableSize UNKNOWN = new TableSize(0, 0);
}
