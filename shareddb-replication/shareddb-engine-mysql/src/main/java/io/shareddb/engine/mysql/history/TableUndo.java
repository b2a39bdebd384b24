package io.shareddb.engine.mysql.history;

import io.shareddb.engine.mysql.catalog.ForeignKey;
import io.shareddb.engine.mysql.history.TableRows.Difference;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.engine.sql.Undo.Conflict;
import io.shareddb.engine.sql.Undo.RefusedException;
import io.shareddb.engine.sql.Undo.RowWrite;
import io.shareddb.engine.sql.Undo.ValueWrite;
import io.shareddb.protocol.binlog.row.RowImage;
import io.shareddb.protocol.binlog.row.RowValue;
import io.shareddb.protocol.binlog.row.RowsEvent.Change;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.wire.Bytes;
import java.sql.Connection;
import java.sql.DataTruncation;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.SQLWarning;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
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
    private static final int MAX_KEPT_ROWS = 100_000;
    private static final String KEPT = "a later change of the row is kept";

    /** MariaDB's and MySQL's errors for a row event whose column types differ from the table's. */
    private static final Set<Integer> OTHER_TYPES = Set.of(1105, 1677, 13146);

    private static final Optional<List<Difference>> UNCHANGED = Optional.of(List.of());

    private final Connection connection;
    private final TableMapEvent table;
    private final TableRows rows;
    private final List<Integer> writableColumns;
    private final List<Integer> visibleColumns; // Contains the writable and the generated columns.

    private final CurrentTable current;
    private final boolean writesEvents;
    private final Function<String, RefusedException> cannotUndo;
    // The net number of rows that the plan adds (positive) or removes (negative), by row identity.
    private final Map<Bytes, Integer> plannedRowCounts = new HashMap<>();
    private final Set<Bytes> keptRows = new HashSet<>(); // By row identity.
    private final RowBytes encoder = new RowBytes();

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
        this.visibleColumns = IntStream.range(0, table.columns().size())
                .filter(column ->
                        !UndoableTables.isHidden(table.columns().get(column).name(), current))
                .boxed()
                .toList();
        this.writableColumns = visibleColumns.stream()
                .filter(column -> !current.generated()
                        .contains(table.columns().get(column).name()))
                .toList();
        this.rows = new TableRows(connection, table, current, writableColumns);
    }

    /**
     * Opens a table after verifying that its current definition allows an undo.
     *
     * @param needsBinaryJson whether the text of a previous JSON value lacks the types of its parts
     * @param cannotUndo creates the exception for a table whose changes cannot be undone
     */
    static TableUndo open(
            Connection connection,
            TableMapEvent table,
            CurrentTable current,
            boolean needsBinaryJson,
            Function<String, RefusedException> cannotUndo)
            throws SQLException {
        boolean writesEvents = current.hasTriggers() || needsBinaryJson;
        UndoableTables.require(table, current, writesEvents, cannotUndo);
        return new TableUndo(connection, table, current, writesEvents, cannotUndo);
    }

    CurrentTable current() {
        return current;
    }

    /** Returns whether the rows are written with {@code BINLOG} statements. */
    boolean writesEvents() {
        return writesEvents;
    }

    /**
     * Returns why an undo must compare and write whole rows of this table, or empty if it can restore single columns.
     */
    Optional<String> wholeRowsReason() {
        if (table.key().isEmpty()) {
            return Optional.of("it has no primary key");
        }
        // Engines do not reliably compute the generated columns that a row event omits.
        return writesEvents && writableColumns.size() < table.columns().size()
                ? Optional.of("it has generated columns, and triggers or typed JSON values")
                : Optional.empty();
    }

    /** Adds the columns of a change to the scope of its row. */
    void extend(RowScope scope, Change change) {
        List<@Nullable Object> before = change.before();
        List<@Nullable Object> after = change.after();
        if (before == null || after == null || wholeRowsReason().isPresent()) {
            scope.addWholeRow();
        } else {
            columnsThatDiffer(before, after).forEach(column -> scope.add(column, isAutoUpdated(column)));
        }
    }

    /** Exempts the row of a skipped change from all earlier changes, whose values it may have by coincidence. */
    void keep(Change skipped) {
        if (table.key().isEmpty()) {
            return;
        }
        Stream.ofNullable(skipped.before()).map(this::identity).forEach(keptRows::add);
        Stream.ofNullable(skipped.after()).map(this::identity).forEach(keptRows::add);
        if (keptRows.size() > MAX_KEPT_ROWS) {
            throw cannotUndo.apply("later transactions changed too many rows of " + table.name()
                    + " to keep them (expected: at most " + MAX_KEPT_ROWS + ")");
        }
    }

    /** Prepares another pass over the changes. */
    void forgetKeptRows() {
        keptRows.clear();
    }

    private boolean isKept(List<@Nullable Object> row) {
        return !keptRows.isEmpty() && keptRows.contains(identity(row));
    }

    List<Integer> writableColumns() {
        return writableColumns;
    }

    BulkRows bulkRows() {
        return new BulkRows(connection, table, current, rows);
    }

    /** Returns whether a failed statement changes nothing, and whether the logged key still identifies each row. */
    boolean supportsBatches() {
        return current.transactional()
                && !table.key().isEmpty()
                && writableColumns.containsAll(table.key())
                && table.key().stream().map(this::columnName).toList().equals(current.primaryKey());
    }

    /** Returns whether a change can be undone together with others, provided that its row has not changed since. */
    boolean fitsBatch(UndoStep step) {
        List<@Nullable Object> before = step.change().before();
        List<@Nullable Object> after = step.change().after();
        if (isKept(step.targetRow())
                || (before != null && rows.isAmbiguous(before))
                || (after != null && rows.isAmbiguous(after))) {
            return false;
        }
        return before == null
                || after == null
                || (identity(before).equals(identity(after))
                        && cascades(after, before).isEmpty());
    }

    /** Describes the undo of a change whose row has not changed since. */
    RowOutcome untouchedOutcome(UndoStep step) throws SQLException {
        Optional<List<Difference>> currentRow = step.change().after() == null ? Optional.empty() : UNCHANGED;
        return decide(step, currentRow, List.of(), RowScope::ofWholeRow, false);
    }

    void requireDeleted(int expected, int deleted) {
        if (deleted != expected) {
            throw cannotUndo.apply(
                    "the keys of " + expected + " rows of " + table.name() + " select " + deleted + " rows");
        }
    }

    private List<Integer> columnsThatDiffer(List<@Nullable Object> first, List<@Nullable Object> second) {
        return writableColumns.stream()
                .filter(column -> !Objects.equals(first.get(column), second.get(column)))
                .toList();
    }

    /**
     * Predicts the outcome of undoing one change without writing, and locks its row. The caller must pass the changes
     * in the order in which they would be undone.
     *
     * @param scope supplies the columns whose later changes are conflicts
     * @param force whether to write the row even if a later transaction changed it
     * @param changedTables the tables that the transaction changed, whose rows may be gone by the time this change is
     *     undone
     */
    RowOutcome plan(UndoStep step, Supplier<RowScope> scope, boolean force, Set<String> changedTables)
            throws SQLException {
        List<@Nullable Object> before = step.change().before();
        List<@Nullable Object> after = step.change().after();
        if (before != null) {
            requireWritable(before);
        }
        Optional<List<Difference>> currentRow = Optional.empty();
        List<Conflict> dependents = List.of();
        if (after != null) {
            int added = plannedRowCounts.getOrDefault(identity(after), 0);
            currentRow = added > 0 ? UNCHANGED : compare(after, table.key().isEmpty() ? -added : 0);
            if (added <= 0 && currentRow.isPresent()) {
                dependents = findDependents(after, before, changedTables);
            }
        } else if (before != null && !table.key().isEmpty() && !plannedRowCounts.containsKey(identity(before))) {
            // A key that differs only in letter case may belong to a row that the plan deletes.
            currentRow = compare(before, 0)
                    .filter(differences -> columnsOf(differences).stream().noneMatch(table.key()::contains));
        }
        RowOutcome outcome = decide(step, currentRow, dependents, scope, force);
        if (outcome.write() != null) {
            Stream.ofNullable(after).forEach(row -> plannedRowCounts.merge(identity(row), -1, Integer::sum));
            Stream.ofNullable(before)
                    .forEach(row -> plannedRowCounts.put(
                            identity(row),
                            table.key().isEmpty() ? plannedRowCounts.getOrDefault(identity(row), 0) + 1 : 1));
        }
        return outcome;
    }

    private void requireWritable(List<@Nullable Object> row) {
        if (!current.transactional() && !current.generated().isEmpty()) {
            // Generated values are visible only after the write, and this table could not roll back a wrong row.
            throw cannotUndo.apply(table.name() + " is non-transactional and has generated columns");
        }
        for (int column : writableColumns) {
            if (!writesEvents && rows.isEnumError(column, row)) {
                throw cannotUndo.apply(
                        table.name() + " " + formatKey(row) + " had the ENUM error value 0 in the column "
                                + columnName(column) + ", which strict mode cannot write");
            }
        }
    }

    /** Returns the values that identify a row: its key, or all writable columns if the table has no key. */
    Bytes identity(List<@Nullable Object> row) {
        return encoder.of(row, table.key().isEmpty() ? writableColumns : table.key());
    }

    /** Undoes one change. {@code scope} and {@code force} are those of {@link #plan}. */
    RowOutcome undo(UndoStep step, Supplier<RowScope> scope, boolean force) throws SQLException {
        List<@Nullable Object> before = step.change().before();
        List<@Nullable Object> after = step.change().after();
        if (before != null) {
            requireWritable(before);
        }
        List<@Nullable Object> targetRow = step.targetRow();
        Optional<List<Difference>> currentRow =
                after == null && table.key().isEmpty() ? Optional.empty() : compare(targetRow, 0);
        List<Conflict> dependents =
                after != null && currentRow.isPresent() ? findDependents(after, before, Set.of()) : List.of();
        RowOutcome outcome = decide(step, currentRow, dependents, scope, force);
        if (outcome.write() == null) {
            return outcome;
        }
        List<Integer> preserved = outcome.preservedColumns();
        String preservedDigest = rows.digest(targetRow, preserved);
        if (writesEvents) {
            replay(
                    Objects.requireNonNull(step.logged()),
                    currentRow.isPresent(),
                    preserved,
                    step.lossless().foreignKeyChecks());
            verify(before, preserved, preservedDigest);
            return outcome;
        }
        try {
            rows.write(currentRow.isPresent() ? targetRow : null, before, preserved);
            verify(before, preserved, preservedDigest);
            return outcome;
        } catch (SQLIntegrityConstraintViolationException e) {
            if (force) {
                throw cannotUndo.apply(table.name() + " " + formatKey(targetRow) + ": " + e.getMessage());
            }
            return RowOutcome.skipped(List.of(conflict(targetRow, e.getMessage())));
        } catch (SQLException e) {
            if (!(e instanceof DataTruncation
                    || e instanceof SQLWarning
                    || String.valueOf(e.getSQLState()).matches("22...|01000"))) {
                throw e;
            }
            throw cannotUndo.apply(table.name() + " " + formatKey(targetRow) + " cannot be set to its previous values: "
                    + e.getMessage());
        }
    }

    /**
     * Decides how to undo a change.
     *
     * @param currentRow the differences of the current row from the step's target row, or empty if it does not exist
     */
    private RowOutcome decide(
            UndoStep step,
            Optional<List<Difference>> currentRow,
            List<Conflict> dependents,
            Supplier<RowScope> scope,
            boolean force)
            throws SQLException {
        List<@Nullable Object> before = step.change().before();
        List<@Nullable Object> after = step.change().after();
        if (currentRow.isEmpty() && after == null && isKept(step.targetRow())) {
            return RowOutcome.skipped(List.of(conflict(step.targetRow(), KEPT)));
        }
        if (currentRow.isEmpty()) {
            List<Conflict> conflicts = after == null ? List.of() : List.of(conflict(after, "the row no longer exists"));
            // Without a key, a deleted row cannot be distinguished from a changed one.
            return before == null || (after != null && (!force || table.key().isEmpty()))
                    ? RowOutcome.skipped(conflicts)
                    : new RowOutcome(conflicts, insertion(before), "", List.of());
        }
        List<@Nullable Object> targetRow = step.targetRow();
        List<Difference> differences = currentRow.get();
        List<Conflict> conflicts = new ArrayList<>();
        List<Integer> preserved = new ArrayList<>();
        if (after == null) {
            conflicts.add(conflict(targetRow, "the row was inserted again"));
        } else {
            for (Difference difference : differences) {
                if (scope.get().contains(difference.column())) {
                    conflicts.add(conflict(after, difference));
                } else {
                    preserved.add(difference.column());
                }
            }
        }
        conflicts.addAll(dependents);
        if (conflicts.isEmpty() && isKept(targetRow)) {
            conflicts.add(conflict(targetRow, KEPT));
        }
        if (!conflicts.isEmpty() && !force) {
            return RowOutcome.skipped(conflicts);
        }
        RowWrite write = before == null
                ? deletion(targetRow, differences)
                : update(targetRow, before, !differences.isEmpty() || after == null, preserved);
        if (write.values().isEmpty() && !conflicts.isEmpty()) {
            return RowOutcome.skipped(conflicts); // The row already has its previous values.
        }
        List<Integer> overwritten = columnsOf(differences).stream()
                .filter(column -> !preserved.contains(column))
                .toList();
        return new RowOutcome(conflicts, write, rows.digest(targetRow, overwritten) + dependents, preserved);
    }

    private boolean isAutoUpdated(int column) {
        return current.autoUpdated().contains(columnName(column));
    }

    private RowWrite insertion(List<@Nullable Object> row) {
        List<ValueWrite> values = writableColumns.stream()
                .map(column -> new ValueWrite(columnName(column), null, TableRows.display(row.get(column))))
                .toList();
        return new RowWrite(table.name(), "insert", formatKey(row), values);
    }

    private RowWrite deletion(List<@Nullable Object> row, List<Difference> differences) {
        List<@Nullable Object> currentValues = new ArrayList<>(row);
        differences.forEach(difference -> currentValues.set(difference.column(), difference.current()));
        List<ValueWrite> values = writableColumns.stream()
                .map(column -> new ValueWrite(columnName(column), TableRows.display(currentValues.get(column)), null))
                .toList();
        return new RowWrite(table.name(), "delete", formatKey(row), values);
    }

    /** Describes an update. If the row {@code changedLater}, its current values are read from the table. */
    private RowWrite update(
            List<@Nullable Object> from, List<@Nullable Object> to, boolean changedLater, List<Integer> preserved)
            throws SQLException {
        List<Difference> changes = changedLater
                ? rows.compare(from, to, writableColumns, 0).orElseThrow()
                : columnsThatDiffer(from, to).stream()
                        .map(column -> new Difference(column, TableRows.display(from.get(column))))
                        .toList();
        List<ValueWrite> values = changes.stream()
                .filter(change -> !preserved.contains(change.column()))
                .map(change -> new ValueWrite(
                        columnName(change.column()), change.current(), TableRows.display(to.get(change.column()))))
                .toList();
        return new RowWrite(table.name(), "update", formatKey(from), values);
    }

    private Conflict conflict(List<@Nullable Object> row, @Nullable String description) {
        return new Conflict(table.name(), formatKey(row), null, null, description);
    }

    private Conflict conflict(List<@Nullable Object> row, Difference difference) {
        int column = difference.column();
        return new Conflict(
                table.name(),
                formatKey(row),
                columnName(column),
                TableRows.display(row.get(column)),
                difference.current());
    }

    private void replay(LoggedRow row, boolean rowExists, List<Integer> preserved, boolean foreignKeyChecks)
            throws SQLException {
        RowImage from = row.after() == null ? row.before() : row.after();
        RowImage to = row.before();
        if (to != null && !preserved.isEmpty()) {
            to = to.without(preserved, table);
        }
        replay(row.statement(rowExists ? from : null, to, foreignKeyChecks));
    }

    /**
     * Executes a {@code BINLOG} statement. An error aborts the entire undo, because the engine may have rolled back the
     * transaction.
     */
    void replay(String statement) throws SQLException {
        try {
            Jdbc.execute(connection, statement);
        } catch (SQLIntegrityConstraintViolationException e) {
            throw cannotUndo.apply("a previous row of " + table.name() + " conflicts with a later change, and cannot be"
                    + " skipped in a table with triggers or typed JSON values: " + e.getMessage());
        } catch (SQLException e) {
            if (!OTHER_TYPES.contains(e.getErrorCode())) {
                throw e;
            }
            throw cannotUndo.apply("the engine rejects the previous rows of " + table.name() + ", which has triggers or"
                    + " typed JSON values and therefore needs its previous column types: " + e.getMessage());
        }
    }

    /**
     * Reads the row back and verifies it, because engines round fractional seconds without a warning. Generated columns
     * are verified too, because the binlog does not record whether they were generated at the time. They are exempt if
     * the row keeps later changes, on which they may depend.
     */
    void verify(@Nullable List<@Nullable Object> expected, List<Integer> preserved, String preservedDigest)
            throws SQLException {
        if (expected == null) {
            return;
        }
        Optional<List<Difference>> differences =
                rows.compare(expected, expected, verifiedColumns(expected, preserved), 0);
        if (differences.filter(List::isEmpty).isEmpty()) {
            throw cannotUndo.apply(table.name() + " " + formatKey(expected) + " cannot be set to its previous values"
                    + differences
                            .map(found -> ": the column "
                                    + columnName(found.getFirst().column()) + " would differ")
                            .orElse(""));
        }
        if (!rows.digest(expected, preserved).equals(preservedDigest)) {
            throw cannotUndo.apply(table.name() + " " + formatKey(expected) + " cannot keep its later changes");
        }
    }

    List<Integer> verifiedColumns(List<@Nullable Object> expected, List<Integer> preserved) {
        return visibleColumns.stream()
                .filter(column -> writableColumns.contains(column)
                        ? !preserved.contains(column)
                        : preserved.isEmpty() && !RowValue.ABSENT.equals(expected.get(column)))
                .toList();
    }

    /** Returns the foreign keys by which the engine deletes or nulls other rows if {@code from} becomes {@code to}. */
    List<ForeignKey> cascades(List<@Nullable Object> from, @Nullable List<@Nullable Object> to) {
        if (to == null || current.cascades().isEmpty()) {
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
            long count = rows.countDependents(row, cascade);
            if (count > 0 && to == null && rows.referencesItself(row, cascade)) {
                count--;
            }
            if (count > 0) {
                String child = cascade.database() + "." + cascade.table();
                conflicts.add(conflict(
                        row,
                        count == 1
                                ? "1 row of " + child + " references this row"
                                : count + " rows of " + child + " reference this row"));
            }
        }
        return conflicts;
    }

    private Optional<List<Difference>> compare(List<@Nullable Object> row, int skip) throws SQLException {
        return rows.compare(row, row, writableColumns, skip);
    }

    private static List<Integer> columnsOf(List<Difference> differences) {
        return differences.stream().map(Difference::column).toList();
    }

    private String columnName(int column) {
        return table.columns().get(column).name();
    }

    private String formatKey(List<@Nullable Object> row) {
        return RowKeys.format(table, row);
    }
}
