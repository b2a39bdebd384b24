package io.shareddb.engine.mysql.history;

import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;

/** One changed row and its table, as the table was then. */
public record RowChange(TableMapEvent table, RowsEvent.Change change) {
    /** What its values take of the heap, roughly. */
    public long heapBytes() {
        return TransactionDecoder.heapBytes(change.before()) + TransactionDecoder.heapBytes(change.after());
    }
}
