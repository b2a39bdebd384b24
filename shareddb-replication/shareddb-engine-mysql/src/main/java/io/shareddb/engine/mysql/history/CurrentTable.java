package io.shareddb.engine.mysql.history;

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
    private static final String COLUMNS_QUERY =
            "SELECT column_name, IF(column_type REGEXP '^(decimal|time|datetime|float|double)', column_type, data_type)"
                    + " FROM information_schema.columns WHERE table_schema=? AND table_name=?";
    private static final String TRIGGERS_QUERY =
            "SELECT trigger_name FROM information_schema.triggers WHERE event_object_schema=? AND event_object_table=?";
    private static final String INNODB_QUERY =
            "SELECT 1 FROM information_schema.tables WHERE table_schema=? AND table_name=? AND engine='InnoDB'";
    private static final String TABLE_TYPE_QUERY =
            "SELECT table_type FROM information_schema.tables WHERE table_schema=? AND table_name=?";
    private static final String CASCADES_QUERY = "SELECT constraint_schema, table_name, constraint_name, update_rule"
            + " FROM information_schema.referential_constraints"
            + " WHERE unique_constraint_schema=? AND referenced_table_name=?"
            + " AND (delete_rule IN ('CASCADE', 'SET NULL') OR update_rule = 'SET NULL')";
    private static final String KEY_COLUMNS_QUERY =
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
    static CurrentTable read(Connection catalog, TableMapEvent tableMap) throws SQLException {
        String[] name = {tableMap.database(), tableMap.table()};
        List<Cascade> cascades = new ArrayList<>();
        for (List<String> key : query(catalog, CASCADES_QUERY, name)) {
            List<List<String>> pairs = query(catalog, KEY_COLUMNS_QUERY, key.get(0), key.get(1), key.get(2));
            cascades.add(new Cascade(
                    key.get(0),
                    key.get(1),
                    column(pairs, 0),
                    column(pairs, 1),
                    key.get(3).equals("SET NULL")));
        }
        List<List<String>> columns = query(catalog, COLUMNS_QUERY + " ORDER BY ordinal_position", name);
        return new CurrentTable(
                column(columns, 0),
                column(columns, 1),
                column(query(catalog, COLUMNS_QUERY + " AND generation_expression<>''", name), 0),
                !query(catalog, TRIGGERS_QUERY, name).isEmpty(),
                !query(catalog, INNODB_QUERY, name).isEmpty(),
                String.join("", column(query(catalog, TABLE_TYPE_QUERY, name), 0)),
                cascades,
                charsets(catalog, tableMap));
    }

    boolean isVersioned() {
        return tableType.equals("SYSTEM VERSIONED");
    }

    boolean isSequence() {
        return tableType.equals("SEQUENCE");
    }

    private static Map<Integer, String> charsets(Connection catalog, TableMapEvent tableMap) throws SQLException {
        Map<Integer, String> charsets = new HashMap<>();
        for (int id :
                tableMap.columns().stream().map(RowColumn::collation).distinct().toList()) {
            String sql = "SELECT character_set_name FROM information_schema.%s WHERE id=" + id;
            List<List<String>> found = query(catalog, sql.replace("%s", "collations"));
            if (found.isEmpty()) { // MariaDB lists its newer collations only in this table.
                found = query(catalog, sql.replace("%s", "collation_character_set_applicability"));
            }
            charsets.put(id, found.get(0).get(0));
        }
        return charsets;
    }

    private static List<String> column(List<List<String>> rows, int index) {
        return rows.stream().map(row -> row.get(index)).toList();
    }

    private static List<List<String>> query(Connection catalog, String sql, String... values) throws SQLException {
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
