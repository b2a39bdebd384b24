package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.sql.Quoting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The rows of the replicated table of {@link GlobalVariables}. Stateless.
 *
 * <p>Each change has the next number. A reset is a change to the leader's own value, which a replay needs, together
 * with a row {@code RESET name} that holds the number of that change. Rows with the number 0 are never applied.
 */
final class VariableTable {
    /** The name prefix of the value that a variable had before its first change. */
    static final String INITIAL_PREFIX = "INITIAL ";

    private static final String RESET_PREFIX = "RESET ";

    /** The last change of one variable. */
    record Row(String name, String value, long number, boolean reset) {}

    private VariableTable() {}

    static String createSql() {
        return "CREATE TABLE IF NOT EXISTS " + GlobalVariables.TABLE
                + " (name VARCHAR(100) CHARACTER SET ascii NOT NULL PRIMARY KEY,"
                + " value TEXT CHARACTER SET utf8mb4, changed BIGINT UNSIGNED NOT NULL) ENGINE=InnoDB";
    }

    /** Returns the number of the newest change that meets an SQL {@code condition}, or 0. */
    static long newest(AdminSession session, String condition) {
        return Long.parseLong(session.value(
                "SELECT IFNULL(MAX(changed), 0) FROM " + GlobalVariables.TABLE + " WHERE " + condition + " LIMIT 1"));
    }

    /** Returns the changes of variables, oldest first. */
    static List<Row> read(AdminSession session) {
        Map<String, String> resets = new HashMap<>();
        List<Row> rows = new ArrayList<>();
        for (Map<String, @Nullable String> row : session.rows("SELECT name, value, changed FROM "
                + GlobalVariables.TABLE + " WHERE changed > 0 OR name LIKE '" + RESET_PREFIX + "%'"
                + " ORDER BY changed LIMIT " + Integer.MAX_VALUE)) {
            String name = AdminSession.text(row, "name");
            String value = AdminSession.text(row, "value");
            String number = AdminSession.text(row, "changed");
            if (name.startsWith(RESET_PREFIX)) {
                resets.put(name.substring(RESET_PREFIX.length()), value);
            } else if (!name.contains(" ")) {
                rows.add(new Row(name, value, Long.parseLong(number), number.equals(resets.get(name))));
            }
        }
        return rows;
    }

    /** Returns the values that variables had before their first change. */
    static Map<String, String> readInitial(AdminSession session) {
        Map<String, String> values = new HashMap<>();
        session.rows("SELECT name, value FROM " + GlobalVariables.TABLE + " WHERE name LIKE '" + INITIAL_PREFIX + "%'")
                .forEach(row -> values.put(
                        AdminSession.text(row, "name").substring(INITIAL_PREFIX.length()),
                        AdminSession.text(row, "value")));
        return values;
    }

    /** Writes {@code rows} in one transaction. */
    static void write(AdminSession session, List<Row> rows) {
        List<String> tuples = new ArrayList<>();
        for (Row row : rows) {
            tuples.add(tuple(row.name(), row.value(), row.number()));
            if (row.reset()) {
                tuples.add(tuple(RESET_PREFIX + row.name(), String.valueOf(row.number()), 0));
            }
        }
        session.execute("REPLACE INTO " + GlobalVariables.TABLE + " (name, value, changed) VALUES "
                + String.join(", ", tuples));
    }

    private static String tuple(String name, String value, long number) {
        return "(" + Quoting.string(name) + ", " + Quoting.string(value) + ", " + number + ")";
    }
}
