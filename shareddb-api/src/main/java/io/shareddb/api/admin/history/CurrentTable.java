package io.shareddb.api.admin.history;

import io.shareddb.protocol.binlog.row.ColumnTypeName;
import io.shareddb.protocol.binlog.row.RowColumn;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The parts of a table's current definition that matter for undoing changes to its rows.
 *
 * @param columns the column names, in order
 * @param types the type of each column, in the form of {@link ColumnTypeName} for numeric and temporal types
 * @param generated the names of the generated columns
 * @param tableType the type in {@code information_schema.tables}, or empty if the table no longer exists
 * @param cascades the foreign keys that propagate changes of this table's rows to other rows
 * @param charsets the character set of each collation that the table used when the transaction ran
 */
record CurrentTable(
        List<String> columns,
        List<String> types,
        List<String> generated,
        boolean hasTriggers,
        boolean transactional,
        String tableType,
        List<Cascade> cascades,
        Map<Integer, String> charsets) {
    private static final String COLUMNS =
            "SELECT column_name, IF(column_type REGEXP '^(decimal|time|datetime|float|double)', column_type, data_type)"
                    + " FROM information_schema.columns WHERE table_schema=? AND table_name=?";
    private static final String TRIGGERS =
            "SELECT trigger_name FROM information_schema.triggers WHERE event_object_schema=? AND event_object_table=?";
    private static final String INNODB =
            "SELECT 1 FROM information_schema.tables WHERE table_schema=? AND table_name=? AND engine='InnoDB'";
    private static final String TABLE_TYPE =
            "SELECT table_type FROM information_schema.tables WHERE table_schema=? AND table_name=?";
    private static final String CASCADES = "SELECT constraint_schema, table_name, constraint_name, update_rule"
            + " FROM information_schema.referential_constraints"
            + " WHERE unique_constraint_schema=? AND referenced_table_name=?"
            + " AND (delete_rule IN ('CASCADE', 'SET NULL') OR update_rule = 'SET NULL')";
    private static final String KEY_COLUMNS =
            "SELECT column_name, referenced_column_name FROM information_schema.key_column_usage"
                    + " WHERE table_schema=? AND table_name=? AND constraint_name=?"
                    + " AND referenced_column_name IS NOT NULL";

    /** A foreign key whose {@code columns} refer to the {@code referenced} columns of this table. */
    record Cascade(
            String database, String table, List<String> columns, List<String> referenced, boolean nullsOnUpdate) {}

    /**
     * Reads a table's current definition. The account of {@code catalog} must be able to see all objects, because
     * engines hide triggers from less privileged accounts.
     */
    static CurrentTable read(Connection catalog, TableMapEvent then) throws SQLException {
        String[] name = {then.database(), then.table()};
        List<Cascade> cascades = new ArrayList<>();
        for (List<String> key : rows(catalog, CASCADES, name)) {
            List<List<String>> pairs = rows(catalog, KEY_COLUMNS, key.get(0), key.get(1), key.get(2));
            cascades.add(new Cascade(
                    key.get(0),
                    key.get(1),
                    column(pairs, 0),
                    column(pairs, 1),
                    key.get(3).equals("SET NULL")));
        }
        List<List<String>> columns = rows(catalog, COLUMNS + " ORDER BY ordinal_position", name);
        return new CurrentTable(
                column(columns, 0),
                column(columns, 1),
                column(rows(catalog, COLUMNS + " AND generation_expression<>''", name), 0),
                !rows(catalog, TRIGGERS, name).isEmpty(),
                !rows(catalog, INNODB, name).isEmpty(),
                String.join("", column(rows(catalog, TABLE_TYPE, name), 0)),
                cascades,
                charsets(catalog, then));
    }

    boolean isVersioned() {
        return tableType.equals("SYSTEM VERSIONED");
    }

    boolean isSequence() {
        return tableType.equals("SEQUENCE");
    }

    private static Map<Integer, String> charsets(Connection catalog, TableMapEvent then) throws SQLException {
        Map<Integer, String> charsets = new HashMap<>();
        for (int id :
                then.columns().stream().map(RowColumn::collation).distinct().toList()) {
            String question = "SELECT character_set_name FROM information_schema.%s WHERE id=" + id;
            List<List<String>> found = rows(catalog, question.replace("%s", "collations"));
            if (found.isEmpty()) { // MariaDB lists its newer collations only in this table.
                found = rows(catalog, question.replace("%s", "collation_character_set_applicability"));
            }
            charsets.put(id, found.get(0).get(0));
        }
        return charsets;
    }

    private static List<String> column(List<List<String>> rows, int index) {
        return rows.stream().map(row -> row.get(index)).toList();
    }

    private static List<List<String>> rows(Connection catalog, String sql, String... values) throws SQLException {
        try (PreparedStatement statement = catalog.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setString(i + 1, values[i]);
            }
            List<List<String>> rows = new ArrayList<>();
            try (ResultSet found = statement.executeQuery()) {
                while (found.next()) {
                    List<String> row = new ArrayList<>();
                    for (int i = 1; i <= found.getMetaData().getColumnCount(); i++) {
                        row.add(found.getString(i));
                    }
                    rows.add(row);
                }
            }
            return rows;
        }
    }
}
