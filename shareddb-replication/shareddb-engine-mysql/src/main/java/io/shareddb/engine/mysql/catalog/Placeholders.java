package io.shareddb.engine.mysql.catalog;

import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.sql.Quoting;
import java.util.List;
import java.util.StringJoiner;

/** Defines the objects that a backup holds in place of those that SQL cannot recreate. Stateless. */
public final class Placeholders {
    /** The only column of the placeholder for a broken view. */
    public static final String INVALID_VIEW = "shareddb_invalid_view";

    private Placeholders() {}

    /** Returns a view that a later statement in the log can alter, rename or drop. */
    public static String view(TableName view) {
        return "CREATE SQL SECURITY INVOKER VIEW " + view.quoted() + " AS SELECT 1 AS " + INVALID_VIEW;
    }

    /** Returns a table for the rows of {@code table}, without its expressions and constraints. */
    public static String table(AdminSession session, TableName table) {
        StringJoiner sql =
                new StringJoiner(",\n  ", "CREATE TABLE " + Quoting.identifier(table.name()) + " (\n  ", "\n)");
        StringJoiner key = new StringJoiner(",", "KEY (", ")").setEmptyValue(""); // Foreign keys need it.
        List<Column> columns = Catalog.of(session).columns(table.database(), table.name());
        for (Column column : columns) {
            String name = Quoting.identifier(column.name());
            sql.add(name + " " + column.columnType()
                    + (column.charset().isEmpty() ? "" : " CHARSET " + column.charset())
                    + (column.isGenerated() && !column.isPeriod() ? " AS (NULL) STORED" : " NULL"));
            if (column.inPrimaryKey() && !column.dataType().matches(".*(text|blob)")) {
                key.add(name);
            }
        }
        if (table.isVersioned() && columns.stream().noneMatch(Column::isPeriod)) {
            sql.add("row_start TIMESTAMP(6) NULL, row_end TIMESTAMP(6) NULL");
        }
        return (key.length() == 0 ? sql : sql.add(key.toString())).toString();
    }
}
