package io.shareddb.engine.backup;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The effect of a restore on the rows of one table.
 *
 * @param name the table as {@code database.table}
 * @param action {@code patch}, which changes individual rows, or {@code reload}, {@code create} or {@code drop}, which
 *     affect all rows
 * @param columns the column names for the values in {@code examples}
 */
public record TableChange(
        String name,
        String action,
        long inserted,
        long updated,
        long deleted,
        List<String> columns,
        List<Example> examples) {
    /**
     * One changed row, with truncated values. {@code before} is null for an inserted row, and {@code after} is null for
     * a deleted row.
     */
    public record Example(
            @Nullable List<@Nullable String> before,
            @Nullable List<@Nullable String> after) {}

    public long rows() {
        return inserted + updated + deleted;
    }

    public TableChange withoutExamples() {
        return new TableChange(name, action, inserted, updated, deleted, List.of(), List.of());
    }
}
