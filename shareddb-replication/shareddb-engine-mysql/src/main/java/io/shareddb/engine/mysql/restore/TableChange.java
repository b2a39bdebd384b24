package io.shareddb.engine.mysql.restore;

import io.shareddb.engine.mysql.dump.SchemaObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a restore does to the rows of one table.
 *
 * @param name {@code database.table}
 * @param action {@code patch} changes single rows; {@code reload}, {@code create} and {@code drop} concern all rows
 * @param columns of the examples
 */
public record TableChange(
        String name,
        String action,
        long inserted,
        long updated,
        long deleted,
        List<String> columns,
        List<Example> examples) {
    /** One row, with its values cut short; a side is null where the row does not exist. */
    public record Example(
            @Nullable List<@Nullable String> before,
            @Nullable List<@Nullable String> after) {}

    static TableChange whole(SchemaObject table, String action, long inserted, long deleted) {
        return new TableChange(
                table.database() + "." + table.name(), action, inserted, 0, deleted, List.of(), List.of());
    }

    public long rows() {
        return inserted + updated + deleted;
    }

    public TableChange withoutExamples() {
        return new TableChange(name, action, inserted, updated, deleted, List.of(), List.of());
    }
}
