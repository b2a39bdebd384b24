package io.shareddb.engine.history.changes;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A changed row. Each value is a {@link Number}, a {@link String} or a {@code byte[]}. A value is null for
 * {@code NULL} and for a column that was not logged.
 *
 * @param table the table, as {@code database.table}
 * @param key the values of the primary key, joined with commas; empty if there is no primary key
 * @param columns the column names at the time of the change
 * @param before the old values in column order; null for an insert
 * @param after the new values in column order; null for a delete
 * @param heapBytes the approximate heap size of the values
 */
public record RowChange(
        String table,
        String key,
        List<String> columns,
        @Nullable List<@Nullable Object> before,
        @Nullable List<@Nullable Object> after,
        long heapBytes) {}
