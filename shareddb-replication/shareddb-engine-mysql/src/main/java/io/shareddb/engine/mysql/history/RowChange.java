package io.shareddb.engine.mysql.history;

import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;

/** A changed row, with the definition of its table at the time of the change. */
public record RowChange(TableMapEvent table, RowsEvent.Change change) {
    /** Returns the approximate heap size of the row values, in bytes. */
    public long heapBytes() {
        return TransactionDecoder.heapBytes(change.before()) + TransactionDecoder.heapBytes(change.after());
    }
}
