package io.shareddb.engine.mysql.history;

import io.shareddb.engine.mysql.catalog.ForeignKey;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.protocol.binlog.row.RowColumn;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.packet.ColumnType;
import io.shareddb.protocol.wire.Bytes;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes many rows of one table with each statement, within the caller's transaction. The logged key must
 * still be the table's primary key. Not thread-safe.
 */
final class BulkRows {
    /** A scan would lock rows that the undo does not change. */
    private static final String BY_KEY = " FORCE INDEX (PRIMARY)";

    private final Connection connection;
    private final TableMapEvent table;
    private final CurrentTable current;
    private final TableRows single;
    private final String sqlName;
    private final RowBytes encoder = new RowBytes();

    /** The form in which a column is queried for a comparison with its logged value. */
    private enum Form {
        NUMBER,
        FLOATING_POINT,
        STRING;

        static Form of(RowColumn column) {
            return switch (column.type()) {
                case ColumnType.TINY,
                        ColumnType.SHORT,
                        ColumnType.INT24,
                        ColumnType.LONG,
                        ColumnType.LONGLONG,
                        ColumnType.NEWDECIMAL,
                        ColumnType.BIT,
                        ColumnType.YEAR -> NUMBER;
                case ColumnType.FLOAT, ColumnType.DOUBLE -> FLOATING_POINT;
                default -> STRING;
            };
        }
    }

    BulkRows(Connection connection, TableMapEvent table, CurrentTable current, TableRows single) {
        this.connection = connection;
        this.table = table;
        this.current = current;
        this.single = single;
        this.sqlName = Quoting.qualified(table.database(), table.table());
    }

    /**
     * Locks rows, and returns the indexes of those that have exactly these values in {@code columns}, which include the
     * key. The result may lack an equal row whose logged and queried forms differ.
     */
    BitSet findEqual(List<List<@Nullable Object>> rows, List<Integer> columns) throws SQLException {
        Map<Bytes, Integer> expected = HashMap.newHashMap(rows.size());
        int maxLength = 0;
        for (int i = 0; i < rows.size(); i++) {
            Bytes encoded = encoder.of(rows.get(i), columns);
            expected.put(encoded, i);
            maxLength = Math.max(maxLength, encoded.length());
        }
        StringJoiner selectList = new StringJoiner(", ");
        for (int column : columns) {
            selectList.add(comparableValue(column, maxLength));
        }
        String sql = "SELECT " + selectList + " FROM " + sqlName + BY_KEY + whereClause("", rows);
        List<Form> forms =
                columns.stream().map(table.columns()::get).map(Form::of).toList();
        BitSet equal = new BitSet();
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(sql + " FOR UPDATE")) {
            while (found.next()) {
                Integer index = expected.get(encode(found, forms));
                if (index != null) {
                    equal.set(index);
                }
            }
        }
        return equal;
    }

    /** Returns an expression for a column. A value is cut at {@code maxLength}, which no expected value reaches. */
    private String comparableValue(int column, int maxLength) {
        RowColumn logged = table.columns().get(column);
        String name = single.quotedColumn(column);
        String text = switch (logged.type()) {
            case ColumnType.ENUM, ColumnType.SET, ColumnType.JSON -> "CONVERT(" + name + " USING utf8mb4)";
            default ->
                logged.hasCharacters()
                        ? "CONVERT(" + name + " USING " + current.charsets().get(logged.collation()) + ")"
                        : name;
        };
        return switch (Form.of(logged)) {
            case NUMBER -> name + " + 0"; // This drops the padding of ZEROFILL.
            case FLOATING_POINT -> name + " + 0e0"; // Engines round the text of a FLOAT.
            case STRING -> "LEFT(CAST(" + text + " AS BINARY), " + maxLength + ")";
        };
    }

    private Bytes encode(ResultSet row, List<Form> forms) throws SQLException {
        for (int i = 0; i < forms.size(); i++) {
            switch (forms.get(i)) {
                case NUMBER -> encoder.addNumber(row.getBytes(i + 1));
                case FLOATING_POINT -> encoder.addFloatingPoint(row.getObject(i + 1, Double.class));
                case STRING -> encoder.addString(row.getBytes(i + 1));
            }
        }
        return encoder.finish();
    }

    /** Returns whether the table has the key of any of these rows. */
    boolean containsAny(List<List<@Nullable Object>> rows) throws SQLException {
        return exists(sqlName + BY_KEY + whereClause("", rows));
    }

    /** Returns whether a row refers to any of these rows by {@code key}. */
    boolean hasDependents(List<List<@Nullable Object>> rows, ForeignKey key) throws SQLException {
        String references = IntStream.range(0, key.columns().size())
                .mapToObj(i -> "child." + Quoting.identifier(key.columns().get(i)) + "=parent."
                        + Quoting.identifier(key.parentColumns().get(i)))
                .collect(Collectors.joining(" AND "));
        return exists(sqlName + " parent" + BY_KEY + " STRAIGHT_JOIN " + Quoting.qualified(key.database(), key.table())
                + " child ON " + references + whereClause("parent.", rows));
    }

    private boolean exists(String source) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery("SELECT 1 FROM " + source + " LIMIT 1 FOR UPDATE")) {
            return found.next();
        }
    }

    void insert(List<List<@Nullable Object>> rows, List<Integer> columns) throws SQLException {
        insert(rows, columns, "");
    }

    /** Gives locked rows new values, in the order of the list. */
    void update(List<List<@Nullable Object>> rows, List<Integer> columns) throws SQLException {
        String assignments = columns.stream()
                .map(single::quotedColumn)
                .map(name -> name + "=VALUES(" + name + ")")
                .collect(Collectors.joining(", "));
        insert(rows, columns, " ON DUPLICATE KEY UPDATE " + assignments);
    }

    private void insert(List<List<@Nullable Object>> rows, List<Integer> columns, String suffix) throws SQLException {
        String sql = "INSERT INTO " + sqlName + " " + names("", columns) + " VALUES " + tuples(rows, columns);
        execute(sql + suffix);
    }

    /** Deletes rows, and returns how many the engine found. */
    int delete(List<List<@Nullable Object>> rows) throws SQLException {
        return execute("DELETE " + sqlName + " FROM " + sqlName + BY_KEY + whereClause("", rows));
    }

    private String whereClause(String qualifier, List<List<@Nullable Object>> rows) {
        return " WHERE " + names(qualifier, table.key()) + " IN (" + tuples(rows, table.key()) + ")";
    }

    private String names(String qualifier, List<Integer> columns) {
        return columns.stream()
                .map(column -> qualifier + single.quotedColumn(column))
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private String tuples(List<List<@Nullable Object>> rows, List<Integer> columns) {
        StringBuilder sql = new StringBuilder();
        for (List<@Nullable Object> row : rows) {
            String separator = sql.isEmpty() ? "(" : ",(";
            for (int column : columns) {
                sql.append(separator).append(single.literal(row.get(column)));
                separator = ",";
            }
            sql.append(')');
        }
        return sql.toString();
    }

    private int execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.executeUpdate(sql);
        }
    }
}
