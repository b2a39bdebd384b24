package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.mysql.admin.Columns;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.snapshot.TableSize;

/**
 * Describes which rows of a table are copied.
 *
 * @param size the engine's estimate of the table size
 * @param querySuffix the clause that follows the table name in the query, with a leading space; may be empty
 */
public record TableCopy(TableName table, TableSize size, Columns columns, String querySuffix) {
    /** Returns the query that selects the values. */
    public String query() {
        return "SELECT " + String.join(", ", columns.selectExpressions()) + " FROM " + table.quoted() + querySuffix;
    }

    /** Returns whether the table has any values to copy. */
    public boolean hasValues() {
        return table.storesRows() && !columns.names().isEmpty();
    }
}
