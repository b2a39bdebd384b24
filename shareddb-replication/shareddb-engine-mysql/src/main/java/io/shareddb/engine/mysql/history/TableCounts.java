package io.shareddb.engine.mysql.history;

import io.shareddb.protocol.binlog.row.RowsEvent.Kind;

/**
 * What a transaction did to one table.
 *
 * @param name {@code database.table}
 * @param inserted rows
 * @param updated rows
 * @param deleted rows
 */
public record TableCounts(String name, long inserted, long updated, long deleted) {
    /** One row of {@code name}. */
    public static TableCounts one(String name, Kind kind) {
        return of(name, kind, 1);
    }

    static TableCounts of(String name, Kind kind, long rows) {
        return new TableCounts(
                name, kind == Kind.INSERT ? rows : 0, kind == Kind.UPDATE ? rows : 0, kind == Kind.DELETE ? rows : 0);
    }

    /** With those of {@code other}, of the same table. */
    public TableCounts plus(TableCounts other) {
        return new TableCounts(name, inserted + other.inserted, updated + other.updated, deleted + other.deleted);
    }

    /** Rows of any kind. */
    public long rows() {
        return inserted + updated + deleted;
    }
}
