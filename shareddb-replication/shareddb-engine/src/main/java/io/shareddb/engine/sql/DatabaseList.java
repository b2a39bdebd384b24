package io.shareddb.engine.sql;

import java.util.List;

/**
 * All databases that are visible to an account, with their tables.
 *
 * @param items the databases, ordered by name
 */
public record DatabaseList(List<Database> items) {
    /**
     * One database.
     *
     * @param bytes the engine's estimate of the size of all tables and indexes
     */
    public record Database(String name, long bytes, List<Table> tables) {}

    /**
     * One table.
     *
     * @param kind {@code table}, {@code view} or {@code sequence}
     * @param rows the engine's estimate of the row count
     * @param bytes the engine's estimate of the size, including indexes
     * @param columns the column names, in order
     */
    public record Table(String name, String kind, long rows, long bytes, List<String> columns) {}
}
