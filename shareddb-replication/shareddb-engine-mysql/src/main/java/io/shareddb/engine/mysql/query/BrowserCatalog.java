package io.shareddb.engine.mysql.query;

import io.shareddb.engine.metadata.MetadataStore;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.sql.DatabaseList;
import io.shareddb.engine.sql.DatabaseList.Database;
import io.shareddb.engine.sql.DatabaseList.Table;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.engine.sql.TableStructure;
import io.shareddb.engine.sql.TableStructure.Field;
import io.shareddb.engine.sql.TableStructure.ForeignKey;
import io.shareddb.engine.sql.TableStructure.Index;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the databases and tables that the data browser shows. */
record BrowserCatalog(Connection connection) {
    static final List<String> SYSTEM_DATABASES =
            List.of("information_schema", "performance_schema", "mysql", "sys", MetadataStore.DATABASE);

    private static final String NOT_SYSTEM = " NOT IN ('" + String.join("','", SYSTEM_DATABASES) + "')";

    /**
     * Adds binary comparisons, because {@code information_schema} ignores case and table names can differ only in case.
     */
    private static final String TABLE_CONDITION = " WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ?"
            + " AND CAST(TABLE_SCHEMA AS BINARY) = ? AND CAST(TABLE_NAME AS BINARY) = ?";

    /** Reads all databases with three queries, regardless of their number. */
    DatabaseList databases() throws SQLException {
        Map<String, List<Table>> databases = new LinkedHashMap<>();
        Jdbc.query(
                        connection,
                        row -> row.getString(1),
                        "SELECT SCHEMA_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME" + NOT_SYSTEM
                                + " ORDER BY SCHEMA_NAME")
                .forEach(name -> databases.put(name, new ArrayList<>()));
        Map<String, Map<String, List<String>>> columns = columnNames();
        Jdbc.query(
                connection,
                row -> {
                    List<Table> tables = databases.get(row.getString(1));
                    return tables == null // The database was created after the first query.
                            || tables.add(mapTable(row, columns.getOrDefault(row.getString(1), Map.of())));
                },
                "SELECT TABLE_SCHEMA, TABLE_NAME, TABLE_TYPE, TABLE_ROWS, DATA_LENGTH + INDEX_LENGTH"
                        + " FROM information_schema.TABLES WHERE TABLE_SCHEMA" + NOT_SYSTEM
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
                name, kind(row.getString(3)), row.getLong(4), row.getLong(5), columns.getOrDefault(name, List.of()));
    }

    private Map<String, Map<String, List<String>>> columnNames() throws SQLException {
        Map<String, Map<String, List<String>>> all = new LinkedHashMap<>();
        Jdbc.query(
                connection,
                row -> all.computeIfAbsent(row.getString(1), database -> new LinkedHashMap<>())
                        .computeIfAbsent(row.getString(2), table -> new ArrayList<>())
                        .add(row.getString(3)),
                "SELECT TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME FROM information_schema.COLUMNS"
                        + " WHERE TABLE_SCHEMA" + NOT_SYSTEM
                        + " ORDER BY TABLE_SCHEMA, TABLE_NAME, ORDINAL_POSITION");
        return all;
    }

    private static String kind(String type) {
        return type.contains("VIEW") ? "view" : type.equals("SEQUENCE") ? "sequence" : "table";
    }

    Optional<TableStructure> table(String database, String name) throws SQLException {
        boolean mariaDb = connection.getMetaData().getDatabaseProductVersion().contains("MariaDB");
        List<Field> columns = Jdbc.query(
                connection,
                row -> mapField(row, mariaDb),
                "SELECT COLUMN_NAME, COLUMN_TYPE, IS_NULLABLE, COLUMN_DEFAULT, EXTRA, COLUMN_COMMENT,"
                        + " CHARACTER_SET_NAME FROM information_schema.COLUMNS" + TABLE_CONDITION
                        + " ORDER BY ORDINAL_POSITION",
                database,
                name,
                database,
                name);
        List<Index> indexes = indexes(database, name);
        List<TableStructure> found = Jdbc.query(
                connection,
                row -> {
                    String collation = row.getString(3);
                    long created = row.getLong(4);
                    return new TableStructure(
                            database,
                            name,
                            kind(row.getString(1)),
                            row.getString(2),
                            collation == null ? null : collation.split("_", 2)[0],
                            created == 0 ? null : Instant.ofEpochSecond(created).toString(),
                            row.getLong(5),
                            columns,
                            indexes,
                            List.of(),
                            Quoting.identifier(database) + "." + Quoting.identifier(name));
                },
                "SELECT TABLE_TYPE, ENGINE, TABLE_COLLATION, UNIX_TIMESTAMP(CREATE_TIME), TABLE_ROWS"
                        + " FROM information_schema.TABLES" + TABLE_CONDITION,
                database,
                name,
                database,
                name);
        return columns.isEmpty() ? Optional.empty() : found.stream().findFirst();
    }

    private static Field mapField(ResultSet row, boolean mariaDb) throws SQLException {
        String defaultValue = row.getString(4);
        String extra = row.getString(5);
        String comment = row.getString(6);
        return new Field(
                row.getString(1),
                row.getString(2),
                row.getString(3).equals("YES"),
                defaultValue != null && mariaDb ? unquote(defaultValue) : defaultValue,
                extra == null || extra.isEmpty() ? null : extra,
                comment == null || comment.isEmpty() ? null : comment,
                new MySqlColumn(row.getString(1), row.getString(2), row.getString(7)));
    }

    /** Unquotes a default value, which MariaDB reports as a SQL literal such as {@code 'new'} or {@code NULL}. */
    private static @Nullable String unquote(String sql) {
        if (sql.equals("NULL")) {
            return null;
        }
        boolean quoted = sql.length() > 1 && sql.startsWith("'") && sql.endsWith("'");
        return quoted ? sql.substring(1, sql.length() - 1).replace("''", "'") : sql;
    }

    private record IndexPart(String index, boolean unique, String column) {}

    private List<Index> indexes(String database, String name) throws SQLException {
        Map<String, List<IndexPart>> parts = new LinkedHashMap<>();
        for (IndexPart part : Jdbc.query(
                connection,
                row -> new IndexPart(
                        row.getString(1),
                        row.getInt(2) == 0,
                        Optional.ofNullable(row.getString(3)).orElse("(expression)")),
                "SELECT INDEX_NAME, NON_UNIQUE, COLUMN_NAME FROM information_schema.STATISTICS" + TABLE_CONDITION
                        + " ORDER BY INDEX_NAME <> 'PRIMARY', INDEX_NAME, SEQ_IN_INDEX",
                database,
                name,
                database,
                name)) {
            parts.computeIfAbsent(part.index(), index -> new ArrayList<>()).add(part);
        }
        return parts.values().stream()
                .map(index -> new Index(
                        index.get(0).index(),
                        index.stream().map(IndexPart::column).toList(),
                        index.get(0).unique()))
                .toList();
    }

    List<ForeignKey> foreignKeys(String database, String name) throws SQLException {
        Map<String, ForeignKey> keys = new LinkedHashMap<>();
        Jdbc.query(
                connection,
                row -> keys.merge(
                        row.getString(1),
                        new ForeignKey(
                                row.getString(1),
                                List.of(row.getString(2)),
                                row.getString(3) + "." + row.getString(4) + " (" + row.getString(5) + ")",
                                row.getString(6),
                                row.getString(7)),
                        BrowserCatalog::merge),
                "SELECT k.CONSTRAINT_NAME, k.COLUMN_NAME, k.REFERENCED_TABLE_SCHEMA, k.REFERENCED_TABLE_NAME,"
                        + " k.REFERENCED_COLUMN_NAME, r.DELETE_RULE, r.UPDATE_RULE"
                        + " FROM information_schema.KEY_COLUMN_USAGE k"
                        + " JOIN information_schema.REFERENTIAL_CONSTRAINTS r"
                        + " ON r.CONSTRAINT_SCHEMA = k.CONSTRAINT_SCHEMA AND r.CONSTRAINT_NAME = k.CONSTRAINT_NAME"
                        + " AND r.TABLE_NAME = k.TABLE_NAME"
                        + " WHERE k.TABLE_SCHEMA = ? AND k.TABLE_NAME = ?"
                        + " AND r.CONSTRAINT_SCHEMA = ? AND r.TABLE_NAME = ?"
                        + " AND k.REFERENCED_TABLE_NAME IS NOT NULL ORDER BY k.CONSTRAINT_NAME, k.ORDINAL_POSITION",
                database,
                name,
                database,
                name);
        return List.copyOf(keys.values());
    }

    /** Returns {@code key} extended by the column of {@code next}. */
    private static ForeignKey merge(ForeignKey key, ForeignKey next) {
        List<String> columns = new ArrayList<>(key.columns());
        columns.addAll(next.columns());
        String column = next.references().substring(next.references().lastIndexOf('(') + 1);
        String before = key.references().substring(0, key.references().length() - 1);
        return new ForeignKey(key.name(), columns, before + ", " + column, key.onDelete(), key.onUpdate());
    }
}
