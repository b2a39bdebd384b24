package io.shareddb.engine.history.changes;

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
