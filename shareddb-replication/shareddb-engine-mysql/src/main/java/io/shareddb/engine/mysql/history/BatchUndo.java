package io.shareddb.engine.mysql.history;

import io.shareddb.engine.mysql.catalog.ForeignKey;
import io.shareddb.protocol.binlog.row.RowsEvent.Kind;
import java.sql.SQLException;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Undoes one of the {@link UndoBatches} with a few statements. It handles only rows that no later transaction has
 * changed, and leaves each doubtful row to {@link TableUndo}, which explains conflicts and errors. Not thread-safe.
 */
final class BatchUndo {
    /** The SQL states of errors that roll back only their statement: bad data, constraints and unsupported SQL. */
    private static final Pattern REJECTED_STATEMENT = Pattern.compile("22...|23...|01000|42000");

    private final TableUndo table;
    private final BulkRows rows;
    private final SingleUndo single;
    private final BiConsumer<UndoStep, RowOutcome> outcomes;

    /** Undoes one step on its own. */
    interface SingleUndo {
        RowOutcome undo(UndoStep step) throws SQLException;
    }

    /** Creates an instance that passes the outcome of each step to {@code outcomes}, in the order of the steps. */
    BatchUndo(TableUndo table, SingleUndo single, BiConsumer<UndoStep, RowOutcome> outcomes) {
        this.table = table;
        this.rows = table.bulkRows();
        this.single = single;
        this.outcomes = outcomes;
    }

    void undo(List<UndoStep> steps) throws SQLException {
        BitSet untouched = steps.size() > 1 && table.supportsBatches() ? findUntouched(steps) : new BitSet();
        for (int start = 0; start < steps.size(); ) {
            int end = Math.max(start + 1, untouched.nextClearBit(start));
            List<UndoStep> run = steps.subList(start, end);
            boolean written = untouched.get(start) && write(run);
            if (written) {
                verify(run);
            }
            for (UndoStep step : run) {
                outcomes.accept(step, written ? table.untouchedOutcome(step) : single.undo(step));
            }
            start = end;
        }
    }

    /** Locks the rows, and returns the indexes of the steps that can share a statement. */
    private BitSet findUntouched(List<UndoStep> steps) throws SQLException {
        List<List<@Nullable Object>> targets = targetRows(steps);
        Kind kind = steps.getFirst().change().kind();
        BitSet untouched = new BitSet();
        if (kind != Kind.DELETE) {
            untouched = rows.findEqual(targets, table.writableColumns());
        } else if (!rows.containsAny(targets)) {
            untouched.set(0, steps.size());
        }
        for (int i = 0; i < steps.size(); i++) {
            if (!table.fitsBatch(steps.get(i))) {
                untouched.clear(i);
            }
        }
        // A deletion that cascades could remove another row of this batch.
        if (kind == Kind.INSERT && mayCascade(targets)) {
            untouched.clear();
        }
        return untouched;
    }

    private boolean mayCascade(List<List<@Nullable Object>> deletedRows) throws SQLException {
        for (ForeignKey key : table.current().cascades()) {
            if (rows.hasDependents(deletedRows, key)) {
                return true;
            }
        }
        return false;
    }

    /** Reverses the changes with one statement. Returns false if the engine rejects it, and has changed nothing. */
    private boolean write(List<UndoStep> run) throws SQLException {
        if (table.writesEvents()) {
            List<LoggedRow> logged = run.stream()
                    .map(step -> Objects.requireNonNull(step.logged()))
                    .toList();
            table.replay(LoggedRow.inverseOf(logged, run.getFirst().lossless().foreignKeyChecks()));
            return true;
        }
        try {
            switch (run.getFirst().change().kind()) {
                case INSERT -> table.requireDeleted(run.size(), rows.delete(targetRows(run)));
                case UPDATE -> rows.update(previousRows(run), table.writableColumns());
                case DELETE -> rows.insert(previousRows(run), table.writableColumns());
            }
            return true;
        } catch (SQLException e) {
            if (REJECTED_STATEMENT.matcher(String.valueOf(e.getSQLState())).matches()) {
                return false;
            }
            throw e;
        }
    }

    /** Reads the rows back. This also reveals each value that the engine has changed with a warning. */
    private void verify(List<UndoStep> run) throws SQLException {
        if (run.getFirst().change().kind() == Kind.INSERT) {
            return;
        }
        List<List<@Nullable Object>> expected = previousRows(run);
        BitSet equal = rows.findEqual(expected, table.verifiedColumns(expected.getFirst(), List.of()));
        for (int i = equal.nextClearBit(0); i < expected.size(); i = equal.nextClearBit(i + 1)) {
            table.verify(expected.get(i), List.of(), "");
        }
    }

    private static List<List<@Nullable Object>> targetRows(List<UndoStep> steps) {
        return steps.stream().map(UndoStep::targetRow).toList();
    }

    private static List<List<@Nullable Object>> previousRows(List<UndoStep> steps) {
        return steps.stream()
                .map(step -> Objects.requireNonNull(step.change().before()))
                .toList();
    }
}
