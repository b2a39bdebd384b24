package io.shareddb.engine.mysql.history;

import io.shareddb.engine.mysql.catalog.ForeignKey;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.engine.sql.Undo.Conflict;
import io.shareddb.engine.sql.Undo.RefusedException;
import io.shareddb.protocol.binlog.row.ColumnTypeName;
import io.shareddb.protocol.binlog.row.RowColumn;
import io.shareddb.protocol.binlog.row.RowImage;
import io.shareddb.protocol.binlog.row.RowValue;
import io.shareddb.protocol.binlog.row.RowsEvent.Change;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.packet.ColumnType;
import io.shareddb.protocol.wire.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.DataTruncation;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.SQLWarning;
import java.sql.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Undoes row changes in one table, within the caller's transaction. Not thread-safe.
 *
 * <p>Triggers must not fire, because their effects are already among the changes to undo. A table with triggers is
 * therefore written with {@code BINLOG} statements. So are JSON values that their text does not reproduce. Other tables
 * are written with plain SQL, which needs no additional privilege.
 */
final class TableUndo {
    private static final int MAX_DISPLAYED_LENGTH = 1000;

    /** Engines log the hidden columns of long unique keys and of indexes on expressions. */
    private static final Pattern HIDDEN_COLUMN = Pattern.compile("DB_ROW_HASH_\\d+|!hidden!.*");

    private static final Pattern ROUNDED_TYPE = Pattern.compile("decimal|time|datetime|float|double");

    private final Connection connection;
    private final TableMapEvent table;
    private final String sqlName;
    private final List<Integer> writableColumns;
    private final List<Integer> visibleColumns; // Contains the writable and the generated columns.

    private final CurrentTable current;
    private final boolean writesEvents;
    private final Function<String, RefusedException> cannotUndo;
    // The net number of rows that the plan adds (positive) or removes (negative), by row identity.
    private final Map<List<@Nullable Object>, Integer> plannedRowCounts = new HashMap<>();

    private TableUndo(
            Connection connection,
            TableMapEvent table,
            CurrentTable current,
            boolean writesEvents,
            Function<String, RefusedException> cannotUndo) {
        this.current = current;
        this.writesEvents = writesEvents;
        this.cannotUndo = cannotUndo;
        this.connection = connection;
        this.table = table;
        this.sqlName = Quoting.qualified(table.database(), table.table());
        this.visibleColumns = IntStream.range(0, table.columns().size())
                .filter(column -> !isHidden(table.columns().get(column).name(), current))
                .boxed()
                .toList();
        this.writableColumns = visibleColumns.stream()
                .filter(column -> !current.generated()
                        .contains(table.columns().get(column).name()))
                .toList();
    }

    private static boolean isHidden(String column, CurrentTable current) {
        return HIDDEN_COLUMN.matcher(column).matches() && !current.columns().contains(column);
    }

    /**
     * Opens a table after verifying that its current definition allows an undo.
     *
     * @param needsBinaryJson whether that applies to one of the table's {@link LosslessRowChange changes}
     * @param cannotUndo creates the exception for a table whose changes cannot be undone
     */
    static TableUndo open(
            Connection connection,
            TableMapEvent table,
            CurrentTable current,
            boolean needsBinaryJson,
            Function<String, RefusedException> cannotUndo)
            throws SQLException {
        if (table.columns().stream().anyMatch(column -> column.name().isEmpty())) {
            throw cannotUndo.apply("the engine's binlog contains no column names (binlog_row_metadata)");
        }
        List<String> loggedColumns = table.columns().stream()
                .map(RowColumn::name)
                .filter(column -> !isHidden(column, current))
                .toList();
        boolean writesEvents = current.hasTriggers() || needsBinaryJson;
        boolean sameColumns = writesEvents
                ? loggedColumns.equals(current.columns())
                : Set.copyOf(loggedColumns).equals(Set.copyOf(current.columns()));
        if (current.table().isVersioned()) {
            throw cannotUndo.apply(table.name() + " is system-versioned; read its previous rows with FOR SYSTEM_TIME");
        }
        if (!sameColumns || current.table().isView()) {
            throw cannotUndo.apply(table.name() + " no longer exists, or its columns have changed");
        }
        if (current.generated().containsAll(loggedColumns)) {
            throw cannotUndo.apply(table.name() + " has only generated columns");
        }
        if (table.columns().stream()
                .anyMatch(column ->
                        column.type() == ColumnType.SET && column.members().contains(""))) {
            throw cannotUndo.apply(table.name() + " has a SET column with an empty label, whose values are ambiguous");
        }
        if (!current.transactional()) {
            requireSamePrecision(table, current, cannotUndo);
        }
        return new TableUndo(connection, table, current, writesEvents, cannotUndo);
    }

    /**
     * Rejects columns whose precision has changed. Engines round numbers and times without an error, and a
     * non-transactional table would keep the rounded value.
     */
    private static void requireSamePrecision(
            TableMapEvent table, CurrentTable current, Function<String, RefusedException> cannotUndo) {
        for (RowColumn column : table.columns()) {
            int position = current.columns().indexOf(column.name());
            String loggedType = ColumnTypeName.of(column).split(" ", 2)[0];
            String currentType =
                    position < 0 ? loggedType : current.types().get(position).split(" ", 2)[0];
            if (ROUNDED_TYPE.matcher(loggedType).lookingAt()
                    && !loggedType.equals(currentType)
                    && !(loggedType.matches("float|double") && currentType.startsWith(loggedType))) {
                throw cannotUndo.apply(table.name() + " is non-transactional, and its column " + column.name()
                        + " has changed from " + loggedType + " to " + currentType);
            }
        }
    }

    CurrentTable current() {
        return current;
    }

    /** Returns whether the rows are written with {@code BINLOG} statements. */
    boolean writesEvents() {
        return writesEvents;
    }

    /**
     * Finds the conflicts of one change without writing, and locks its row. The caller must pass the changes in the
     * order in which they would be undone.
     *
     * @param changedTables the tables that the transaction changed, whose rows may be gone by the time this change is
     *     undone
     */
    List<Conflict> plan(Change change, Set<String> changedTables) throws SQLException {
        List<@Nullable Object> before = change.before();
        List<@Nullable Object> after = change.after();
        if (before != null) {
            requireWritable(before);
        }
        List<Conflict> conflicts = new ArrayList<>();
        if (after != null) {
            int added = plannedRowCounts.getOrDefault(identity(after), 0);
            if (added <= 0) {
                Optional<List<Conflict>> currentRow = compare(after, table.key().isEmpty() ? -added : 0);
                conflicts.addAll(currentRow.orElseGet(() -> List.of(conflict(after, "the row no longer exists"))));
                if (currentRow.isPresent()) {
                    conflicts.addAll(findDependents(after, before, changedTables));
                }
            }
        } else if (before != null
                && !table.key().isEmpty()
                && !plannedRowCounts.containsKey(identity(before))
                && hasExactKey(before)) {
            conflicts.add(conflict(before, "the row was inserted again"));
        }
        if (conflicts.isEmpty()) {
            Stream.ofNullable(after).forEach(row -> plannedRowCounts.merge(identity(row), -1, Integer::sum));
            Stream.ofNullable(before)
                    .forEach(row -> plannedRowCounts.put(
                            identity(row),
                            table.key().isEmpty() ? plannedRowCounts.getOrDefault(identity(row), 0) + 1 : 1));
        }
        return conflicts;
    }

    private void requireWritable(List<@Nullable Object> row) {
        if (!current.transactional() && !current.generated().isEmpty()) {
            // Generated values are visible only after the write, and this table could not roll back a wrong row.
            throw cannotUndo.apply(table.name() + " is non-transactional and has generated columns");
        }
        for (int column : writableColumns) {
            if (!writesEvents && isEnumError(column, row)) {
                throw cannotUndo.apply(
                        table.name() + " " + formatKey(row) + " had the ENUM error value 0 in the column "
                                + table.columns().get(column).name() + ", which strict mode cannot write");
            }
        }
    }

    private boolean isEnumError(int column, List<@Nullable Object> row) {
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

    /** Returns the values that identify a row: its key, or all writable columns if the table has no key. */
    private List<@Nullable Object> identity(List<@Nullable Object> row) {
        List<@Nullable Object> values = new ArrayList<>();
        (table.key().isEmpty() ? writableColumns : table.key()).forEach(column -> values.add(row.get(column)));
        return values;
    }

    /**
     * Returns whether a row with exactly this key exists. A key that differs only in letter case may belong to a row
     * that the plan deletes.
     */
    private boolean hasExactKey(List<@Nullable Object> row) throws SQLException {
        List<String> key = table.key().stream()
                .map(column -> table.columns().get(column).name())
                .toList();
        return compare(row, 0)
                .filter(differences -> differences.stream().noneMatch(difference -> key.contains(difference.column())))
                .isPresent();
    }

    /**
     * Undoes one change.
     *
     * @param logged supplies the same change in its binlog form; called only if {@link #writesEvents}
     * @param force whether to write the row even if a later transaction changed it
     * @param conflictFree true if neither {@link #plan} nor an earlier step found a conflict
     * @return the differences between the current row and its state after the change; empty if there are none
     */
    List<Conflict> undo(LosslessRowChange lossless, Supplier<LoggedRow> logged, boolean force, boolean conflictFree)
            throws SQLException {
        Change change = lossless.change();
        List<@Nullable Object> before = change.before();
        List<@Nullable Object> after = change.after();
        List<@Nullable Object> targetRow = Objects.requireNonNull(after == null ? before : after);
        // The differences of the current row, or empty if that row does not exist.
        Optional<List<Conflict>> currentRow;
        if (conflictFree && current.transactional() && !writesEvents) {
            currentRow = after == null ? Optional.empty() : Optional.of(List.of());
        } else {
            currentRow = after == null && table.key().isEmpty() ? Optional.empty() : compare(targetRow, 0);
        }
        List<Conflict> conflicts = new ArrayList<>();
        if (after != null) {
            conflicts.addAll(currentRow.orElseGet(() -> List.of(conflict(after, "the row no longer exists"))));
        } else if (currentRow.isPresent()) {
            conflicts.add(conflict(targetRow, "the row was inserted again"));
        }
        if (after != null && currentRow.isPresent()) {
            conflicts.addAll(findDependents(after, before, Set.of()));
        }
        // Without a key, a deleted row cannot be distinguished from a changed one.
        boolean cannotLocate = currentRow.isEmpty()
                && after != null
                && (before == null || table.key().isEmpty());
        if (cannotLocate || (!conflicts.isEmpty() && !force)) {
            return conflicts;
        }
        if (writesEvents) {
            replay(logged.get(), currentRow.isPresent(), lossless.foreignKeyChecks());
            verify(before);
            return conflicts;
        }
        try {
            write(currentRow.isPresent() ? targetRow : null, before);
            verify(before);
        } catch (SQLIntegrityConstraintViolationException e) {
            if (force) {
                throw cannotUndo.apply(table.name() + " " + formatKey(targetRow) + ": " + e.getMessage());
            }
            conflicts.add(conflict(targetRow, e.getMessage()));
        } catch (SQLException e) {
            if (!(e instanceof DataTruncation
                    || e instanceof SQLWarning
                    || String.valueOf(e.getSQLState()).matches("22...|01000"))) {
                throw e;
            }
            throw cannotUndo.apply(table.name() + " " + formatKey(targetRow) + " cannot be set to its previous values: "
                    + e.getMessage());
        }
        return conflicts;
    }

    private Conflict conflict(List<@Nullable Object> row, @Nullable String description) {
        return new Conflict(table.name(), formatKey(row), null, null, description);
    }

    /**
     * Changes the row {@code from} into {@code to}. A null {@code from} inserts the row, and a null {@code to} deletes
     * it.
     */
    private void write(@Nullable List<@Nullable Object> from, @Nullable List<@Nullable Object> to) throws SQLException {
        List<@Nullable Object> values = new ArrayList<>();
        String sql = "DELETE FROM " + sqlName;
        if (to != null) {
            sql = (from == null ? "INSERT INTO " : "UPDATE ") + sqlName + " SET "
                    + writableColumns.stream()
                            .map(column -> quotedColumn(column) + "=" + placeholder(to.get(column)))
                            .collect(Collectors.joining(", "));
            writableColumns.forEach(column -> values.add(to.get(column)));
        }
        if (from != null) {
            sql += whereClause(from, values);
        }
        update(sql, values);
    }

    /**
     * Undoes a change with a {@code BINLOG} statement. An error aborts the entire undo, because the engine may have
     * rolled back the transaction.
     */
    private void replay(LoggedRow row, boolean rowExists, boolean foreignKeyChecks) throws SQLException {
        RowImage from = row.after() == null ? row.before() : row.after();
        Jdbc.execute(connection, row.statement(rowExists ? from : null, row.before(), foreignKeyChecks));
    }

    /**
     * Reads the row back and verifies it, because engines round fractional seconds without a warning. Generated columns
     * are verified too, because the binlog does not record whether they were generated at the time.
     */
    private void verify(@Nullable List<@Nullable Object> expected) throws SQLException {
        if (expected == null) {
            return;
        }
        List<Integer> logged = visibleColumns.stream()
                .filter(column -> writableColumns.contains(column) || !RowValue.ABSENT.equals(expected.get(column)))
                .toList();
        Optional<List<Conflict>> differences = compare(expected, logged, 0);
        if (differences.filter(List::isEmpty).isEmpty()) {
            throw cannotUndo.apply(table.name() + " " + formatKey(expected) + " cannot be set to its previous values"
                    + differences
                            .map(found -> ": the column " + found.get(0).column() + " would differ")
                            .orElse(""));
        }
    }

    /** Returns the foreign keys by which the engine deletes or nulls other rows if {@code from} becomes {@code to}. */
    List<ForeignKey> cascades(List<@Nullable Object> from, @Nullable List<@Nullable Object> to) {
        if (to == null) {
            return current.cascades();
        }
        Set<String> changed = IntStream.range(0, from.size())
                .filter(column -> !Objects.equals(from.get(column), to.get(column)))
                .mapToObj(column -> table.columns().get(column).name())
                .collect(Collectors.toSet());
        return current.cascades().stream()
                .filter(key -> key.onUpdate().equals("SET NULL")
                        && key.parentColumns().stream().anyMatch(changed::contains))
                .toList();
    }

    /** Finds the rows that the engine would silently delete or null if {@code row} became {@code to}. */
    private List<Conflict> findDependents(
            List<@Nullable Object> row, @Nullable List<@Nullable Object> to, Set<String> skippedTables)
            throws SQLException {
        List<Conflict> conflicts = new ArrayList<>();
        for (ForeignKey cascade : cascades(row, to)) {
            if (skippedTables.contains(cascade.database() + "." + cascade.table())) {
                continue;
            }
            List<@Nullable Object> values = new ArrayList<>();
            String sql = "SELECT 1 FROM " + Quoting.qualified(cascade.database(), cascade.table()) + " WHERE ("
                    + quoteAll(cascade.columns()) + ") = (SELECT " + quoteAll(cascade.parentColumns()) + " FROM "
                    + sqlName
                    + whereClause(row, values) + " FOR UPDATE) LIMIT 1 FOR UPDATE";
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                bind(statement, values);
                try (ResultSet found = statement.executeQuery()) {
                    if (found.next()) {
                        conflicts.add(conflict(
                                row, "rows of " + cascade.database() + "." + cascade.table() + " reference this row"));
                    }
                }
            }
        }
        return conflicts;
    }

    private static String quoteAll(List<String> names) {
        return names.stream().map(Quoting::identifier).collect(Collectors.joining(", "));
    }

    private String quotedColumn(int column) {
        return Quoting.identifier(table.columns().get(column).name());
    }

    /**
     * Returns a {@code WHERE} clause that selects {@code row} by its key, or by all columns if the table has no key.
     * Adds the clause's parameters to {@code values}.
     */
    private String whereClause(List<@Nullable Object> row, List<@Nullable Object> values) {
        List<String> conditions = new ArrayList<>();
        for (int column : table.key().isEmpty() ? writableColumns : table.key()) {
            conditions.add(
                    table.key().isEmpty() || isEmptyLabel(column, row)
                            ? exactMatch(column, row)
                            : quotedColumn(column) + "=" + placeholder(row.get(column)));
            values.add(row.get(column));
        }
        return " WHERE " + String.join(" AND ", conditions) + " LIMIT 1";
    }

    /** Returns a condition that compares a column exactly, even if its collation treats 'a' and 'A' as equal. */
    private String exactMatch(int column, List<@Nullable Object> row) {
        String name = quotedColumn(column);
        if (isEnumError(column, row)) {
            return "(" + name + " <=> '' AND " + name + " <=> ?)";
        }
        if (isEmptyLabel(column, row)) {
            return "(" + name + " <=> ? AND " + name + " <> 0)";
        }
        return switch (table.columns().get(column).type()) {
            case ColumnType.JSON -> "CAST(CAST(" + name + " AS CHAR) AS JSON) <=> CAST(? AS JSON)";
            default ->
                row.get(column) instanceof LosslessRowChange.Text text
                        ? "CAST(CONVERT(" + name + " USING "
                                + current.charsets().get(text.collation()) + ") AS BINARY) <=> ?"
                        : name + " <=> ?";
        };
    }

    /**
     * Returns the SQL placeholder for a value. Text keeps the character set that its column had when the transaction
     * ran.
     */
    private String placeholder(@Nullable Object value) {
        return value instanceof LosslessRowChange.Text text
                ? "_" + current.charsets().get(text.collation()) + " ?"
                : "?";
    }

    /**
     * Locks the current row and returns its differences from {@code row}, or empty if the row does not exist.
     *
     * @param skip the number of identical rows to skip in a table without a key
     */
    private Optional<List<Conflict>> compare(List<@Nullable Object> row, int skip) throws SQLException {
        return compare(row, writableColumns, skip);
    }

    private Optional<List<Conflict>> compare(List<@Nullable Object> row, List<Integer> columns, int skip)
            throws SQLException {
        String selectList = columns.stream()
                .map(column ->
                        exactMatch(column, row) + ", LEFT(" + quotedColumn(column) + ", " + MAX_DISPLAYED_LENGTH + ")")
                .collect(Collectors.joining(", "));
        List<@Nullable Object> values = new ArrayList<>();
        columns.forEach(column -> values.add(row.get(column)));
        List<Conflict> conflicts = new ArrayList<>();
        try (PreparedStatement statement = connection.prepareStatement("SELECT " + selectList + " FROM " + sqlName
                + whereClause(row, values) + " OFFSET " + skip + " FOR UPDATE")) {
            bind(statement, values);
            try (ResultSet found = statement.executeQuery()) {
                if (!found.next()) {
                    return Optional.empty();
                }
                for (int i = 0; i < columns.size(); i++) {
                    if (found.getInt(2 * i + 1) == 0) {
                        conflicts.add(new Conflict(
                                table.name(),
                                formatKey(row),
                                table.columns().get(columns.get(i)).name(),
                                formatValue(row.get(columns.get(i))),
                                found.getString(2 * i + 2)));
                    }
                }
            }
        }
        return Optional.of(conflicts);
    }

    private String formatKey(List<@Nullable Object> row) {
        return RowKeys.format(table, row);
    }

    private static @Nullable String formatValue(@Nullable Object value) {
        return value == null
                ? null
                : value instanceof BigDecimal number ? number.toPlainString() : String.valueOf(value);
    }

    private void update(String sql, List<@Nullable Object> values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, values);
            statement.executeUpdate();
            SQLWarning warning = statement.getWarnings();
            if (warning != null) {
                throw warning;
            }
        }
    }

    private static void bind(PreparedStatement statement, List<@Nullable Object> values) throws SQLException {
        for (int i = 0; i < values.size(); i++) {
            Object value = values.get(i);
            if (value == null || RowValue.ABSENT.equals(value)) {
                statement.setNull(i + 1, Types.NULL);
            } else if (value instanceof Long number) {
                statement.setLong(i + 1, number);
            } else if (value instanceof BigInteger number) {
                statement.setBigDecimal(i + 1, new BigDecimal(number));
            } else if (value instanceof BigDecimal number) {
                statement.setBigDecimal(i + 1, number);
            } else if (value instanceof Number number) {
                statement.setDouble(i + 1, number.doubleValue()); // Engines widen a FLOAT to DOUBLE for comparisons.
            } else if (value instanceof LosslessRowChange.Text text) {
                statement.setBytes(i + 1, text.bytes().toByteArray());
            } else if (value instanceof Bytes bytes) {
                statement.setBytes(i + 1, bytes.toByteArray());
            } else {
                statement.setString(i + 1, value.toString());
            }
        }
    }
}
