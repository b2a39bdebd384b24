package io.shareddb.server.copies;

import static io.shareddb.junit.internal.Engines.column;

import io.shareddb.junit.TestCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A MariaDB or MySQL server. In a script, each statement ends with a semicolon at the end of a line. A line such as
 * {@code -- client SJIS} starts a new session in that encoding. The prefix {@code mariadb:} or {@code mysql:} restricts
 * a statement to one product.
 */
record MySqlDatabase(IntSupplier clientPort, IntSupplier enginePort) implements Database {
    private static final String OWN =
            " NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema', 'shareddb')";

    /** The catalog's tables, each with the columns that identify a row. The first column names the database. */
    private static final Map<String, String> CATALOG = Map.ofEntries(
            Map.entry("schemata", "schema_name"),
            Map.entry("tables", "table_schema, table_name"),
            Map.entry("columns", "table_schema, table_name, column_name"),
            Map.entry("statistics", "table_schema, table_name, index_name, seq_in_index"),
            Map.entry("partitions", "table_schema, table_name, partition_name"),
            Map.entry("key_column_usage", "table_schema, table_name, constraint_name, column_name"),
            Map.entry("referential_constraints", "constraint_schema, constraint_name"),
            Map.entry("check_constraints", "constraint_schema, constraint_name"),
            Map.entry("views", "table_schema, table_name"),
            Map.entry("routines", "routine_schema, routine_name, routine_type"),
            Map.entry("parameters", "specific_schema, specific_name, ordinal_position"),
            Map.entry("triggers", "trigger_schema, trigger_name"),
            Map.entry("events", "event_schema, event_name"));

    /** The catalog's columns that describe one engine: its statistics, its version and the times of its changes. */
    private static final Pattern LOCAL =
            Pattern.compile("(?i)table_rows|(avg_row|(max_)?(data|index))_length|data_free|cardinality"
                    + "|(create|update|check)_time|created|last_altered|last_executed|originator"
                    + "|version|is_system_time_period_.*");

    /** MySQL's catalog keeps these texts as the creating session saw them. The engine itself does not use them. */
    private static final Pattern AS_FIRST_WRITTEN = Pattern.compile("columns shop.(computed.label GENERATION_EXPRESSION"
            + "|zoned.at COLUMN_DEFAULT|v_.* (COLUMN_DEFAULT|IS_NULLABLE))|tables shop.heirloom AUTO_INCREMENT");

    @Override
    public void execute(String script) throws SQLException {
        for (String session : ("UTF-8\n" + script).split("(?m)^-- client ", -1)) {
            String[] encodingAndText = session.split("\n", 2);
            try (Connection connection = connect(clientPort, encodingAndText[0]);
                    Statement statement = connection.createStatement()) {
                statement.setEscapeProcessing(false);
                String product = isMariaDb(connection) ? "mariadb:" : "mysql:";
                for (String text :
                        encodingAndText[1].replaceAll("(?m)^-- .*", "").split(";\n", -1)) {
                    String sql = text.strip().replaceFirst("^" + product, "").strip();
                    try {
                        if (!sql.matches("(?s)(\\w+:.*)?")) {
                            statement.execute(sql);
                        }
                    } catch (SQLException e) {
                        throw new SQLException(sql + ": " + e.getMessage(), e);
                    }
                }
            }
        }
    }

    @Override
    public Map<String, String> read() throws SQLException {
        Map<String, String> content = new TreeMap<>();
        try (Connection connection = connect(enginePort, "UTF-8");
                Statement statement = connection.createStatement()) {
            statement.execute("SET NAMES utf8mb4 COLLATE utf8mb4_general_ci");
            statement.execute("SET time_zone = '+00:00', sql_mode = '', character_set_results = NULL"
                    + " /*!80000 , information_schema_stats_expiry = 0 */");
            for (String table : column(
                    statement,
                    "SELECT CONCAT(" + quoted("table_schema") + ", '.', " + quoted("table_name")
                            + ", IF(table_type = 'SYSTEM VERSIONED', ' FOR SYSTEM_TIME ALL', ''))"
                            + " FROM information_schema.tables WHERE table_schema" + OWN)) {
                readValues(statement, table, content);
            }
            // MySQL shows the true AUTO_INCREMENT only after it has opened the table.
            for (Map.Entry<String, String> table : CATALOG.entrySet()) {
                readCatalog(statement, table.getKey(), table.getValue(), content);
            }
            for (String account : column(
                    statement,
                    "SELECT CONCAT(QUOTE(user), IF(host = '', '', CONCAT('@', QUOTE(host)))) FROM mysql.user"
                            + " WHERE user NOT RLIKE '^(root$|PUBLIC$|shareddb|mysql[.]|mariadb[.])'")) {
                content.put("grants of " + account, rows(statement, "SHOW GRANTS FOR " + account));
                if (account.contains("@")) {
                    content.put("account " + account, rows(statement, "SHOW CREATE USER " + account));
                }
            }
            if (!isMariaDb(connection)) {
                content.keySet().removeIf(AS_FIRST_WRITTEN.asMatchPredicate());
                for (String table : column(
                        statement,
                        "SELECT table_name FROM information_schema.tables"
                                + " WHERE table_schema = 'shop' AND table_name IN ('computed', 'zoned')")) {
                    content.put(
                            "definition of " + table,
                            rows(statement, "SHOW CREATE TABLE shop." + table)
                                    .replaceAll(" CHARACTER SET \\w+(?= COLLATE)", ""));
                }
            }
            content.put("prepared transactions", rows(statement, "XA RECOVER"));
            if (isMariaDb(connection)) { // The catalog shows only a converted text.
                content.put("bytes of events", rows(statement, "SELECT name, body FROM mysql.event"));
                content.put("bytes of routines", rows(statement, "SELECT name, body FROM mysql.proc WHERE db" + OWN));
            }
        }
        return content;
    }

    private static void readCatalog(Statement statement, String table, String key, Map<String, String> content)
            throws SQLException {
        try (ResultSet row = statement.executeQuery("SELECT CONCAT_WS('.', " + key.replaceAll("\\w+", "BINARY $0")
                + "), t.* FROM information_schema." + table + " t WHERE " + key.split(",", -1)[0] + OWN)) {
            while (row.next()) {
                for (int i = 2; i <= row.getMetaData().getColumnCount(); i++) {
                    String name = row.getMetaData().getColumnLabel(i);
                    if (!LOCAL.matcher(name).matches()) {
                        content.put(table + " " + raw(row, 1) + " " + name, raw(row, i));
                    }
                }
            }
        }
    }

    /** Reads all columns, including invisible ones. A type whose text is ambiguous is also read as a number. */
    private static void readValues(Statement statement, String table, Map<String, String> content) throws SQLException {
        List<String> values = new ArrayList<>();
        try (ResultSet column = statement.executeQuery("SHOW COLUMNS FROM " + table.replaceFirst("[^`]*$", ""))) {
            while (column.next()) {
                String name = "`" + column.getString("Field").replace("`", "``") + "`";
                values.add("CAST(" + name + " AS BINARY)");
                if (column.getString("Type").matches("(?s)(float|enum|set).*")) {
                    values.add(name + " + 0e0");
                }
            }
        } catch (SQLException e) {
            if (!table.contains("broken")) {
                throw e;
            }
            content.put("rows of " + table, "error " + e.getErrorCode());
            return;
        }
        content.put("rows of " + table, rows(statement, "SELECT " + String.join(", ", values) + " FROM " + table));
    }

    private static String rows(Statement statement, String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (ResultSet row = statement.executeQuery(sql)) {
            while (row.next()) {
                List<String> values = new ArrayList<>();
                for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
                    values.add(raw(row, i));
                }
                rows.add(String.join("|", values));
            }
        }
        return rows.stream().sorted().collect(Collectors.joining("\n"));
    }

    /** Returns the bytes that the engine sent, with an escape for each byte that is not printable ASCII. */
    private static String raw(ResultSet row, int column) throws SQLException {
        byte[] bytes = row.getBytes(column);
        if (bytes == null) {
            return "\\N";
        }
        StringBuilder text = new StringBuilder();
        for (byte value : bytes) {
            text.append(
                    value < ' ' || value == '\\' || value == '|'
                            ? "\\" + HexFormat.of().toHexDigits(value)
                            : Character.toString(value));
        }
        return text.toString();
    }

    private static String quoted(String column) {
        return "'`', REPLACE(" + column + ", '`', '``'), '`'";
    }

    private static boolean isMariaDb(Connection connection) throws SQLException {
        return connection.getMetaData().getDatabaseProductVersion().contains("MariaDB");
    }

    private static Connection connect(IntSupplier port, String encoding) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:mysql://127.0.0.1:" + port.getAsInt() + "/?sslMode=DISABLED&allowPublicKeyRetrieval=true"
                        + "&socketTimeout=60000&characterEncoding=" + encoding,
                "root",
                TestCluster.DEFAULT_PASSWORD);
    }
}
