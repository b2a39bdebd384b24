package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.mysql.admin.Columns;
import io.shareddb.engine.mysql.admin.TableName;
import io.shareddb.engine.snapshot.TableSize;

/**
 * Which rows are copied of a table.
 *
 * @param size as the engine estimates
 * @param rest what follows the table's name in the query, with a space before it, or nothing
 */
public record TableCopy(TableName table, TableSize size, Columns columns, String rest) {
    /** Selects the values. */
    public String query() {
        return "SELECT " + String.join(", ", columns.expressions()) + " FROM " + table.quoted() + rest;
    }

    /** Whether there is anything to copy. */
    public boolean hasValues() {
        return table.storesRows() && !columns.names().isEmpty();
    }
}
