package io.shareddb.server.endtoend;

import io.shareddb.junit.internal.Engines;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;

/** Reads the schema and rows of a database through the JDBC driver, independently of the backup code. Stateless. */
public final class DatabaseState {
    private static final List<String> STORED_OBJECT_QUERIES = List.of(
            "CONCAT_WS('|', trigger_name, action_order, action_statement, definer, sql_mode) FROM"
                    + " information_schema.triggers WHERE trigger_schema",
            "CONCAT_WS('|', routine_name, routine_definition, definer, sql_mode) FROM"
                    + " information_schema.routines WHERE routine_schema",
            "CONCAT_WS('|', table_name, view_definition, definer) FROM information_schema.views WHERE table_schema",
            "CONCAT_WS('|', event_name, event_definition, starts) FROM information_schema.events WHERE event_schema");

    private DatabaseState() {}

    public static List<String> of(Connection connection, String database) throws SQLException {
        List<String> lines = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            for (String query : STORED_OBJECT_QUERIES) {
                lines.addAll(Engines.column(statement, "SELECT " + query + " = '" + database + "'"));
            }
            for (String table : Engines.column(
                    statement,
                    "SELECT CONCAT(table_schema, '.`', REPLACE(table_name, '`', '``'), '`')"
                            + " FROM information_schema.tables WHERE table_type NOT IN ('VIEW', 'SEQUENCE') AND"
                            + " table_schema = '"
                            + database + "'")) {
                String definition;
                try (ResultSet result = statement.executeQuery("SHOW CREATE TABLE " + table)) {
                    result.next();
                    definition =
                            result.getString(2).replaceAll(" AUTO_INCREMENT=\\d+| CHARACTER SET \\w+(?= COLL)", "");
                }
                lines.add(definition);
                addRows(statement, table + (definition.contains("VERSIONING") ? " FOR SYSTEM_TIME ALL" : ""), lines);
            }
        }
        Collections.sort(lines);
        return lines;
    }

    private static void addRows(Statement statement, String table, List<String> lines) throws SQLException {
        try (ResultSet rows = statement.executeQuery("SELECT * FROM " + table)) {
            while (rows.next()) {
                StringBuilder line = new StringBuilder(table);
                for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                    byte[] value = rows.getBytes(i);
                    line.append('|')
                            .append(
                                    value == null
                                            ? "NULL"
                                            : value.length > 40
                                                    ? Arrays.hashCode(value)
                                                    : HexFormat.of().formatHex(value));
                }
                lines.add(line.toString());
            }
        }
    }
}
