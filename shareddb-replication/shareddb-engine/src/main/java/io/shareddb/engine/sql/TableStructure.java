package io.shareddb.engine.sql;

import io.shareddb.api.admin.query.Sql;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The structure of a table, as read from {@code information_schema}. Immutable.
 *
 * @param kind {@code table}, {@code view} or {@code sequence}
 * @param engine the storage engine; null for views
 * @param charset the default character set; null for views
 * @param created the creation time; null if unknown
 * @param rows the engine's estimate of the row count
 * @param key the columns that identify a row: the primary key, or else a unique key on NOT NULL columns; empty if there
 *     is neither
 * @param readOnly the reason why individual rows cannot be edited; null if they can
 */
public record TableStructure(
        String database,
        String name,
        String kind,
        @Nullable String engine,
        @Nullable String charset,
        @Nullable String created,
        long rows,
        List<String> key,
        @Nullable String readOnly,
        List<Field> columns,
        List<Index> indexes,
        List<ForeignKey> foreignKeys) {
    /**
     * Adds binary comparisons, because {@code information_schema} ignores case and table names can differ only in case.
     */
    private static final String TABLE_CONDITION = " WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ?"
            + " AND CAST(TABLE_SCHEMA AS BINARY) = ? AND CAST(TABLE_NAME AS BINARY) = ?";

    private static final String NO_KEY_REASON =
            "the table has no primary key and no unique key on NOT NULL columns, so its rows" + " cannot be identified";

    /**
     * A column.
     *
     * @param type the column type, for example {@code int(10) unsigned}
     * @param standard the default value, as text or as an expression; null if there is none or it is NULL
     * @param extra additional attributes such as {@code auto_increment}; null if there are none
     * @param charset the character set; null if the column has none
     */
    record Field(
            String name,
            String type,
            boolean nullable,
            @JsonProperty("default") @Nullable String standard,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String extra,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String comment,

            @JsonIgnore @Nullable String charset) {
        @JsonIgnore
        ColumnFormat form() {
            return ColumnFormat.of(type);
        }

        /** Returns whether different values can have the same Unicode text, such as {@code ?} for unmapped bytes. */
        boolean mayLoseCharacters() {
            return charset != null && !charset.matches("utf8.*|latin1|binary");
        }

        /** Returns a condition that holds if the Unicode text of the value converts back to the same bytes. */
        String roundTripCondition() {
            return "CAST(CONVERT(CONVERT(" + Sql.quoteIdentifier(name) + " USING utf8mb4) USING " + charset
                    + ") AS BINARY) <=> CAST(" + Sql.quoteIdentifier(name) + " AS BINARY)";
        }

        /** Returns whether the column has a TEXT, BLOB or JSON type. */
        boolean holdsLongValues() {
            return Stream.of("text", "blob", "json").anyMatch(type.split("[( ]", 2)[0]::endsWith);
        }
    }

    /** An index. Key parts that are expressions appear in parentheses. */
    record Index(String name, List<String> columns, boolean unique) {}

    /**
     * A foreign key.
     *
     * @param references the referenced table and columns, for example {@code shop.customers (id)}
     */
    record ForeignKey(String name, List<String> columns, String references, String onDelete, String onUpdate) {
        /** Returns this key extended by the column of {@code next}. */
        private ForeignKey merge(ForeignKey next) {
            List<String> all = new ArrayList<>(columns);
            all.addAll(next.columns());
            String column = next.references().substring(next.references().lastIndexOf('(') + 1);
            String before = references.substring(0, references.length() - 1);
            return new ForeignKey(name, all, before + ", " + column, onDelete, onUpdate);
        }
    }

    static String kind(String type) {
        return type.contains("VIEW") ? "view" : type.equals("SEQUENCE") ? "sequence" : "table";
    }

    /**
     * Reads the structure of a table, without its foreign keys.
     *
     * @throws ProblemException if no table with exactly this name is visible to the account
     */
    public static TableStructure read(Connection connection, String database, String name) throws SQLException {
        boolean mariaDb = connection.getMetaData().getDatabaseProductVersion().contains("MariaDB");
        List<Field> columns = Sql.query(
                connection,
                row -> mapField(row, mariaDb),
                "SELECT COLUMN_NAME, COLUMN_TYPE, IS_NULLABLE, COLUMN_DEFAULT, EXTRA, COLUMN_COMMENT,"
                        + " CHARACTER_SET_NAME FROM information_schema.COLUMNS" + TABLE_CONDITION
                        + " ORDER BY ORDINAL_POSITION",
                database,
                name,
                database,
                name);
        List<Index> indexes = indexes(connection, database, name);
        List<String> key = key(indexes, columns);
        List<TableStructure> found = Sql.query(
                connection,
                row -> {
                    String kind = kind(row.getString(1));
                    String collation = row.getString(3);
                    long created = row.getLong(4);
                    return new TableStructure(
                            database,
                            name,
                            kind,
                            row.getString(2),
                            collation == null ? null : collation.split("_", 2)[0],
                            created == 0 ? null : Instant.ofEpochSecond(created).toString(),
                            row.getLong(5),
                            key,
                            kind.equals("table") ? (key.isEmpty() ? NO_KEY_REASON : null) : "the object is a " + kind,
                            columns,
                            indexes,
                            List.of());
                },
                "SELECT TABLE_TYPE, ENGINE, TABLE_COLLATION, UNIX_TIMESTAMP(CREATE_TIME), TABLE_ROWS"
                        + " FROM information_schema.TABLES" + TABLE_CONDITION,
                database,
                name,
                database,
                name);
        if (found.isEmpty() || columns.isEmpty()) {
            throw new ProblemException(new Problem(
                    404,
                    "no-such-table",
                    "Table " + database + "." + name + " does not exist",
                    "the table may have been dropped or renamed, or the account has no privileges on it"));
        }
        return found.get(0);
    }

    private static Field mapField(ResultSet row, boolean mariaDb) throws SQLException {
        String standard = row.getString(4);
        String extra = row.getString(5);
        String comment = row.getString(6);
        return new Field(
                row.getString(1),
                row.getString(2),
                row.getString(3).equals("YES"),
                standard != null && mariaDb ? unquote(standard) : standard,
                extra == null || extra.isEmpty() ? null : extra,
                comment == null || comment.isEmpty() ? null : comment,
                row.getString(7));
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

    private static List<Index> indexes(Connection connection, String database, String name) throws SQLException {
        Map<String, List<IndexPart>> parts = new LinkedHashMap<>();
        for (IndexPart part : Sql.query(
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

    private static List<String> key(List<Index> indexes, List<Field> columns) {
        List<String> notNullColumns = columns.stream()
                .filter(column -> !column.nullable())
                .map(Field::name)
                .toList();
        return indexes.stream()
                .filter(index -> index.unique() && notNullColumns.containsAll(index.columns()))
                .findFirst() // The primary key is listed first.
                .map(Index::columns)
                .orElse(List.of());
    }

    /** Returns a copy that includes the foreign keys, which are only needed for display. */
    public TableStructure withForeignKeys(Connection connection) throws SQLException {
        Map<String, ForeignKey> keys = new LinkedHashMap<>();
        Sql.query(
                connection,
                row -> keys.merge(
                        row.getString(1),
                        new ForeignKey(
                                row.getString(1),
                                List.of(row.getString(2)),
                                row.getString(3) + "." + row.getString(4) + " (" + row.getString(5) + ")",
                                row.getString(6),
                                row.getString(7)),
                        ForeignKey::merge),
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
        return new TableStructure(
                database,
                name,
                kind,
                engine,
                charset,
                created,
                rows,
                key,
                readOnly,
                columns,
                indexes,
                List.copyOf(keys.values()));
    }

    /** Returns the quoted, qualified table name. */
    String sqlName() {
        return Sql.quoteIdentifier(database) + "." + Sql.quoteIdentifier(name);
    }

    /**
     * Returns the column with exactly this name.
     *
     * @throws ProblemException if there is no such column
     */
    Field column(String column) {
        return columns.stream()
                .filter(candidate -> candidate.name().equals(column))
                .findFirst()
                .orElseThrow(() -> new ProblemException(new Problem(
                        400,
                        "no-such-column",
                        "Column " + column + " does not exist",
                        database + "." + name + " has "
                                + String.join(
                                        ", ", columns.stream().map(Field::name).toList()))));
    }
}
