package io.shareddb.engine.mysql.catalog;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * Lists the objects through which a statement can read tables that it does not name. The results are streamed,
 * because they may not fit into memory. Names lack their database.
 */
public final class TableSources {
    private static final int MAX_QUERY_CHARS = 1 << 16;
    private static final int TABLE_SKIPPED = 1684;

    /** A view has no storage engine, and neither has a table whose storage engine is missing. */
    private static final String TABLES = "SELECT table_name, IF(table_type = 'VIEW' OR UPPER(engine) IN"
            + " ('INNODB', 'MYISAM', 'ARIA', 'MEMORY', 'CSV', 'ARCHIVE', 'BLACKHOLE', 'ROCKSDB'), 'own', '')"
            + " FROM information_schema.tables WHERE table_schema";

    private static final String CASCADES = "SELECT table_name, referenced_table_name"
            + " FROM information_schema.referential_constraints"
            + " WHERE NOT (delete_rule IN ('RESTRICT', 'NO ACTION') AND update_rule IN ('RESTRICT', 'NO ACTION'))"
            + " AND constraint_schema";

    private static final String VIEWS = "SELECT table_name, IF(CHAR_LENGTH(view_definition) <= " + MAX_QUERY_CHARS
            + ", view_definition, '') FROM information_schema.views WHERE table_schema";

    private static final String FUNCTIONS = "SELECT routine_name, '' FROM information_schema.routines"
            + " WHERE routine_type <> 'PROCEDURE' AND routine_schema";

    private static final String TRIGGERS =
            "SELECT event_object_table, '' FROM information_schema.triggers WHERE trigger_schema";

    /** Receives the views last. */
    public interface Visitor {
        /** Receives a table or view. It has no own rows if its storage engine may show those of others. */
        void onTable(String name, boolean hasOwnRows);

        /** Receives a stored function or a package, which may read any table. */
        void onFunction(String name);

        /** Receives the table of a trigger, which may read any table. */
        void onTrigger(String table);

        /** Receives a foreign key that changes the child's rows. */
        void onCascade(String child, String parent);

        /** Receives a view's definition, which is empty if it is unreadable or very long. */
        void onView(String name, String query);
    }

    private TableSources() {}

    /** Reads the objects of all client databases. Blocks, and MariaDB opens every table. */
    public static void read(Connection connection, Visitor visitor) throws SQLException {
        stream(connection, TABLES, (name, rows) -> visitor.onTable(name, !rows.isEmpty()));
        stream(connection, FUNCTIONS, (name, _) -> visitor.onFunction(name));
        stream(connection, TRIGGERS, (table, _) -> visitor.onTrigger(table));
        stream(connection, CASCADES, visitor::onCascade);
        stream(connection, VIEWS, visitor::onView);
    }

    private static void stream(Connection connection, String query, BiConsumer<String, String> consumer)
            throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setFetchSize(Integer.MIN_VALUE); // Streams the result row by row.
            // The limit overrides a global sql_select_limit.
            String sql = query + " NOT IN " + Catalog.SYSTEM_DATABASES + " LIMIT " + Long.MAX_VALUE;
            try (ResultSet rows = statement.executeQuery(sql)) {
                while (rows.next()) {
                    consumer.accept(rows.getString(1), Objects.requireNonNullElse(rows.getString(2), ""));
                }
            }
            for (SQLWarning warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning()) {
                if (warning.getErrorCode() == TABLE_SKIPPED) {
                    throw new SQLException("concurrent DDL has hidden a table", warning);
                }
            }
        }
    }
}
