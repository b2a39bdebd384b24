package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.mysql.admin.Columns;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.snapshot.TableSize;
import java.util.Map;

/**
 * Describes which rows of a table are copied.
 *
 * @param size the engine's estimate of the table size
 * @param querySuffix the clause that follows the table name in the query, with a leading space; may be empty
 */
public record TableCopy(TableName table, TableSize size, Columns columns, String querySuffix) {
    /**
     * Reads the columns of a table and selects its rows, including the history of a system-versioned table.
     *
     * @param sizes the table sizes by quoted name
     * @param condition the condition that the rows must meet; empty for all rows
     */
    public static TableCopy of(AdminSession session, TableName table, Map<String, TableSize> sizes, String condition) {
        return new TableCopy(
                table,
                sizes.getOrDefault(table.quoted(), TableSize.UNKNOWN),
                Columns.of(session, table),
                (table.isVersioned() ? " FOR SYSTEM_TIME ALL" : "")
                        + (condition.isEmpty() ? "" : " WHERE " + condition));
    }

    /** Returns the query that selects the values. */
    public String query() {
        return "SELECT " + String.join(", ", columns.selectExpressions()) + " FROM " + table.quoted() + querySuffix;
    }

    /** Returns whether the table has any values to copy. */
    public boolean hasValues() {
        return table.storesRows() && !columns.names().isEmpty();
    }
}
