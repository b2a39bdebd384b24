package io.shareddb.engine.mysql.history;

import io.shareddb.engine.mysql.catalog.ForeignKey;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.protocol.binlog.row.RowValue;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.packet.ColumnType;
import io.shareddb.protocol.wire.Bytes;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes single rows of one table exactly, within the caller's transaction. A row is a list of logged values,
 * and a column is an index into it. Not thread-safe.
 */
final class TableRows {
    private static final int MAX_DISPLAYED_LENGTH = 1000;
    private static final int DATA_TRUNCATED = 1265;
    private static final Set<Integer> BINARY_TYPES = Set.of(Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY);

    private final Connection connection;
    private final TableMapEvent table;
    private final CurrentTable current;
    private final String sqlName;
    private final List<Integer> writableColumns;

    /**
     * A column that does not have the expected value.
     *
     * @param current the column's value, for display
     */
    record Difference(int column, @Nullable String current) {}

    TableRows(Connection connection, TableMapEvent table, CurrentTable current, List<Integer> writableColumns) {
        this.connection = connection;
        this.table = table;
        this.current = current;
        this.sqlName = Quoting.qualified(table.database(), table.table());
        this.writableColumns = writableColumns;
    }

    /**
     * Locks the row that {@code row} identifies, and returns the columns in which it differs from {@code expected}.
     * Returns empty if the row does not exist.
     *
     * @param skip the number of identical rows to skip in a table without a key
     */
    Optional<List<Difference>> compare(
            List<@Nullable Object> row, List<@Nullable Object> expected, List<Integer> columns, int skip)
            throws SQLException {
        String selectList = columns.stream()
                .map(column -> exactMatch(column, expected) + ", LEFT(" + quotedColumn(column) + ", "
                        + (MAX_DISPLAYED_LENGTH + 1) + ")")
                .collect(Collectors.joining(", "));
        List<Difference> differences = new ArrayList<>();
        String sql = "SELECT " + selectList + " FROM " + sqlName + whereClause(row) + " OFFSET " + skip + " FOR UPDATE";
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(sql)) {
            if (!found.next()) {
                return Optional.empty();
            }
            for (int i = 0; i < columns.size(); i++) {
                if (found.getInt(2 * i + 1) == 0) {
                    differences.add(new Difference(columns.get(i), display(read(found, 2 * i + 2))));
                }
            }
        }
        return Optional.of(differences);
    }

    private static @Nullable Object read(ResultSet row, int position) throws SQLException {
        if (!BINARY_TYPES.contains(row.getMetaData().getColumnType(position))) {
            return row.getString(position);
        }
        byte[] bytes = row.getBytes(position);
        return bytes == null ? null : Bytes.of(bytes);
    }

    /** Formats a value for people. Bytes are hexadecimal, and a long value ends with an ellipsis. */
    static @Nullable String display(@Nullable Object value) {
        if (value == null) {
            return null;
        }
        String text = switch (value) {
            case Bytes bytes -> "0x" + bytes.slice(0, MAX_DISPLAYED_LENGTH).toHex();
            case BigDecimal number -> number.toPlainString();
            default -> value.toString();
        };
        return text.length() > MAX_DISPLAYED_LENGTH ? text.substring(0, MAX_DISPLAYED_LENGTH) + "…" : text;
    }

    /** Returns a digest of the complete current values of {@code columns} in the row that {@code row} identifies. */
    String digest(List<@Nullable Object> row, List<Integer> columns) throws SQLException {
        if (columns.isEmpty()) {
            return "";
        }
        String digests = columns.stream()
                .map(column -> "IFNULL(SHA2(CAST(" + quotedColumn(column) + " AS BINARY), 256), 'NULL')")
                .collect(Collectors.joining(", "));
        String sql = "SELECT CONCAT_WS(',', " + digests + ") FROM " + sqlName + whereClause(row);
        return queryValue(sql + " FOR UPDATE");
    }

    /** Locks and counts the rows that reference {@code row} by {@code key}. */
    long countDependents(List<@Nullable Object> row, ForeignKey key) throws SQLException {
        String sql = "SELECT COUNT(*) FROM " + Quoting.qualified(key.database(), key.table()) + " WHERE ("
                + quoteAll(key.columns()) + ") = (SELECT " + quoteAll(key.parentColumns()) + " FROM " + sqlName
                + whereClause(row) + " FOR UPDATE) FOR UPDATE";
        return Long.parseLong(queryValue(sql));
    }

    /** Returns whether {@code key} belongs to this table, and leads from {@code row} to that row itself. */
    boolean referencesItself(List<@Nullable Object> row, ForeignKey key) throws SQLException {
        return Quoting.qualified(key.database(), key.table()).equals(sqlName)
                && queryValue("SELECT (" + quoteAll(key.columns()) + ") = (" + quoteAll(key.parentColumns())
                                + ") IS TRUE FROM " + sqlName + whereClause(row) + " FOR UPDATE")
                        .equals("1");
    }

    /** Returns the first value of a query's result, or an empty string if the result has no rows. */
    private String queryValue(String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(sql)) {
            return found.next() ? found.getString(1) : "";
        }
    }

    /**
     * Changes the row {@code from} into {@code to}. A null {@code from} inserts the row, and a null {@code to} deletes
     * it.
     *
     * @param preserved the columns that keep their current values in an update
     */
    void write(@Nullable List<@Nullable Object> from, @Nullable List<@Nullable Object> to, List<Integer> preserved)
            throws SQLException {
        String sql = "DELETE FROM " + sqlName;
        if (to != null) {
            List<String> assignments = new ArrayList<>();
            for (int column : writableColumns) {
                String name = quotedColumn(column);
                if (preserved.contains(column)) {
                    assignments.add(name + "=" + name); // An assignment suppresses ON UPDATE CURRENT_TIMESTAMP.
                } else {
                    assignments.add(name + "=" + literal(to.get(column)));
                }
            }
            sql = (from == null ? "INSERT INTO " : "UPDATE ") + sqlName + " SET " + String.join(", ", assignments);
        }
        if (from != null) {
            sql += whereClause(from);
        }
        update(sql);
    }

    /** Returns whether the row has a value whose text does not identify it. */
    boolean isAmbiguous(List<@Nullable Object> row) {
        for (int column : writableColumns) {
            if (isEnumError(column, row) || isEmptyLabel(column, row)) {
                return true;
            }
        }
        return false;
    }

    boolean isEnumError(int column, List<@Nullable Object> row) {
        return table.columns().get(column).type() == ColumnType.ENUM
                && LosslessRowChange.ENUM_ERROR.equals(row.get(column));
    }

    /**
     * Returns whether the value is an empty {@code ENUM} label. As a string, such a label also equals the error value.
     */
    private boolean isEmptyLabel(int column, List<@Nullable Object> row) {
        return "".equals(row.get(column))
                && current.types()
                        .get(current.columns()
                                .indexOf(table.columns().get(column).name()))
                        .equals("enum");
    }

    private static String quoteAll(List<String> names) {
        return names.stream().map(Quoting::identifier).collect(Collectors.joining(", "));
    }

    String quotedColumn(int column) {
        return Quoting.identifier(table.columns().get(column).name());
    }

    /** Returns a {@code WHERE} clause that selects {@code row} by its key, or by all columns if the table has none. */
    private String whereClause(List<@Nullable Object> row) {
        List<String> conditions = new ArrayList<>();
        for (int column : table.key().isEmpty() ? writableColumns : table.key()) {
            conditions.add(
                    table.key().isEmpty() || isEmptyLabel(column, row)
                            ? exactMatch(column, row)
                            : quotedColumn(column) + "=" + literal(row.get(column)));
        }
        return " WHERE " + String.join(" AND ", conditions) + " LIMIT 1";
    }

    /** Returns a condition that compares a column exactly, even if its collation treats 'a' and 'A' as equal. */
    private String exactMatch(int column, List<@Nullable Object> row) {
        String name = quotedColumn(column);
        String value = bareLiteral(row.get(column));
        if (isEnumError(column, row)) {
            return "(" + name + " <=> '' AND " + name + " <=> " + value + ")";
        }
        if (isEmptyLabel(column, row)) {
            return "(" + name + " <=> " + value + " AND " + name + " <> 0)";
        }
        return switch (table.columns().get(column).type()) {
            case ColumnType.JSON -> "CAST(CAST(" + name + " AS CHAR) AS JSON) <=> CAST(" + value + " AS JSON)";
            default ->
                row.get(column) instanceof LosslessRowChange.Text text
                        ? "CAST(CONVERT(" + name + " USING "
                                + current.charsets().get(text.collation()) + ") AS BINARY) <=> " + value
                        : name + " <=> " + value;
        };
    }

    /** Returns a value as SQL. Text keeps the character set that its column had when the transaction ran. */
    String literal(@Nullable Object value) {
        return value instanceof LosslessRowChange.Text text
                ? "_" + current.charsets().get(text.collation()) + " " + bareLiteral(value)
                : bareLiteral(value);
    }

    /** Returns a value as SQL, with text as a binary string. */
    private static String bareLiteral(@Nullable Object value) {
        if (value == null || RowValue.ABSENT.equals(value)) {
            return "NULL";
        }
        return switch (value) {
            case BigDecimal number -> number.toPlainString();
            case Float number -> Double.toString(number); // Engines widen a FLOAT to DOUBLE for comparisons.
            case Number number -> number.toString();
            case LosslessRowChange.Text text -> bareLiteral(text.bytes());
            case Bytes bytes -> "X'" + bytes.toHex() + "'";
            default -> Quoting.string(value.toString());
        };
    }

    private void update(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(sql);
            for (SQLWarning warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning()) {
                if (!roundsGeneratedColumn(warning)) {
                    throw warning;
                }
            }
        }
    }

    /** Every write of such a row gets this note, and the caller verifies the generated value. */
    private boolean roundsGeneratedColumn(SQLWarning warning) {
        return warning.getErrorCode() == DATA_TRUNCATED
                && IntStream.range(0, table.columns().size())
                        .filter(column -> !writableColumns.contains(column))
                        .mapToObj(column -> "'" + table.columns().get(column).name() + "'")
                        .anyMatch(String.valueOf(warning.getMessage())::contains);
    }
}
