package io.shareddb.engine.mysql.history;

import io.shareddb.protocol.wire.Bytes;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Groups the steps of an undo into batches, each with one kind of change to distinct rows of one table. The grouping
 * does not depend on the current rows, so a preview and its undo use the same order. Not thread-safe.
 *
 * <p>A trigger's changes alternate with those of its statement. A step may therefore overtake the steps of other
 * tables, unless both tables have foreign keys. All tables must be transactional.
 */
final class UndoBatches {
    /** MariaDB turns a list of 1,000 values into a subquery, whose plan may scan the table. */
    private static final int MAX_KEY_VALUES = 999;

    private static final int MAX_PENDING_BYTES = 1 << 20;

    private final Executor executor;
    private final Map<TableUndo, Batch> pending = new LinkedHashMap<>();
    private long pendingBytes;

    /** Undoes the steps of one batch, in their order. */
    interface Executor {
        void undo(TableUndo table, List<UndoStep> steps) throws SQLException;
    }

    private static final class Batch {
        private final List<UndoStep> steps = new ArrayList<>();
        private final Set<Bytes> rows = new HashSet<>();
        private long bytes;
    }

    UndoBatches(Executor executor) {
        this.executor = executor;
    }

    /** Adds the next step, and undoes the batches that are complete. */
    void add(TableUndo table, UndoStep step) throws SQLException {
        if (pendingBytes > MAX_PENDING_BYTES || (!pending.containsKey(table) && !mayOvertakePending(table))) {
            flush();
        }
        Bytes row = table.identity(step.targetRow());
        Batch batch = pending.get(table);
        if (batch != null && !accepts(batch, step, row)) {
            flush(table, batch);
        }
        batch = pending.computeIfAbsent(table, _ -> new Batch());
        long bytes = step.lossless().heapBytes();
        batch.steps.add(step);
        batch.rows.add(row);
        batch.bytes += bytes;
        pendingBytes += bytes;
    }

    private boolean mayOvertakePending(TableUndo table) {
        CurrentTable next = table.current();
        return pending.keySet().stream()
                .map(TableUndo::current)
                .allMatch(other -> !(next.hasForeignKeys() && other.hasForeignKeys())
                        && !next.table().equals(other.table()));
    }

    private static boolean accepts(Batch batch, UndoStep step, Bytes row) {
        UndoStep first = batch.steps.getFirst();
        int keyValues = (batch.steps.size() + 1) * step.lossless().table().key().size();
        return step.change().kind() == first.change().kind()
                && step.lossless().foreignKeyChecks() == first.lossless().foreignKeyChecks()
                && keyValues <= MAX_KEY_VALUES
                && !batch.rows.contains(row);
    }

    /** Undoes all steps that were added. */
    void flush() throws SQLException {
        for (Map.Entry<TableUndo, Batch> entry : new LinkedHashMap<>(pending).entrySet()) {
            flush(entry.getKey(), entry.getValue());
        }
    }

    private void flush(TableUndo table, Batch batch) throws SQLException {
        pending.remove(table);
        pendingBytes -= batch.bytes;
        executor.undo(table, batch.steps);
    }
}
