package io.shareddb.engine.mysql.history;

import io.shareddb.protocol.binlog.row.RowsEvent.Change;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One row change that an undo reverses.
 *
 * @param position the number of the change within its transaction, from 0
 * @param logged the same change in its binlog form, or null if its table is written with plain SQL
 */
record UndoStep(
        long position, LosslessRowChange lossless, @Nullable LoggedRow logged) {
    long tableId() {
        return lossless.table().tableId();
    }

    Change change() {
        return lossless.change();
    }

    /** Returns the row as the change left it, or the deleted row. */
    List<@Nullable Object> targetRow() {
        return Objects.requireNonNull(change().after() == null ? change().before() : change().after());
    }
}
