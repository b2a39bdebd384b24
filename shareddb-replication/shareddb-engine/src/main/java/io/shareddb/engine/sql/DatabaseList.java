package io.shareddb.engine.sql;

import io.shareddb.api.admin.query.Sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * All databases that are visible to an account, with their tables. Reading the list takes three queries, regardless of
 * its size.
 *
 * @param items the databases, ordered by name
 */
public record DatabaseList(List<Database> items) {
    private static final String SYSTEM_DATABASES =
            "('information_schema','performance_schema','mysql','sys','shareddb')";

    /**
     * One database.
     *
     * @param bytes the engine's estimate of the size of all tables and indexes
     */
    record Database(String name, long bytes, List<Table> tables) {}

    /**
     * One table.
     *
     * @param kind {@code table}, {@code view} or {@code sequence}
     * @param rows the engine's estimate of the row count
     * @param bytes the engine's estimate of the size, including indexes
     * @param columns the column names, in order
     */
    record Table(String name, String kind, long rows, long bytes, List<String> columns) {}

    public static DatabaseList read(Connection connection) throws SQLException {
        Map<String, List<Table>> databases = new LinkedHashMap<>();
        Sql.query(
                        connection,
                        row -> row.getString(1),
                        "SELECT SCHEMA_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME NOT IN "
                                + SYSTEM_DATABASES + " ORDER BY SCHEMA_NAME")
                .forEach(name -> databases.put(name, new ArrayList<>()));
        Map<String, Map<String, List<String>>> columns = readColumns(connection);
        Sql.query(
                connection,
                row -> {
                    List<Table> tables = databases.get(row.getString(1));
                    return tables == null // The database was created after the first query.
                            || tables.add(mapTable(row, columns.getOrDefault(row.getString(1), Map.of())));
                },
                "SELECT TABLE_SCHEMA, TABLE_NAME, TABLE_TYPE, TABLE_ROWS, DATA_LENGTH + INDEX_LENGTH"
                        + " FROM information_schema.TABLES WHERE TABLE_SCHEMA NOT IN " + SYSTEM_DATABASES
                        + " ORDER BY TABLE_SCHEMA, TABLE_NAME");
        return new DatabaseList(databases.entrySet().stream()
                .map(entry -> new Database(
                        entry.getKey(),
                        entry.getValue().stream().mapToLong(Table::bytes).sum(),
                        List.copyOf(entry.getValue())))
                .toList());
    }

    private static Table mapTable(ResultSet row, Map<String, List<String>> columns) throws SQLException {
        String name = row.getString(2);
        return new Table(
                name,
                TableStructure.kind(row.getString(3)),
                row.getLong(4),
                row.getLong(5),
                columns.getOrDefault(name, List.of()));
    }

    private static Map<String, Map<String, List<String>>> readColumns(Connection connection) throws SQLException {
        Map<String, Map<String, List<String>>> all = new LinkedHashMap<>();
        Sql.query(
                connection,
                row -> all.computeIfAbsent(row.getString(1), database -> new LinkedHashMap<>())
                        .computeIfAbsent(row.getString(2), table -> new ArrayList<>())
                        .add(row.getString(3)),
                "SELECT TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME FROM information_schema.COLUMNS"
                        + " WHERE TABLE_SCHEMA NOT IN " + SYSTEM_DATABASES
                        + " ORDER BY TABLE_SCHEMA, TABLE_NAME, ORDINAL_POSITION");
        return all;
    }
}
