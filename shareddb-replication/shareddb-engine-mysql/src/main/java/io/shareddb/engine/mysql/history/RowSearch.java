package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Finds the changes of one row in a transaction. Stateless; performs blocking file I/O. */
final class RowSearch {
    private RowSearch() {}

    /**
     * Returns the changes of the row in order.
     *
     * @param table the table, as {@code database.table}
     * @param key the primary key before or after the change, in the format of {@link RowKeys}
     * @param maxBytes the approximate heap limit for the result; the first change is always returned
     */
    static List<BinlogChange> findChanges(TransactionRecord transaction, String table, String key, long maxBytes) {
        Collector collector = new Collector(table, RowKeys.representations(key), maxBytes);
        new TransactionScan(transaction).read(Long.MAX_VALUE, collector);
        return collector.changes;
    }

    private static final class Collector implements TransactionScan.KeyListener {
        private final List<BinlogChange> changes = new ArrayList<>();
        private final String tableName;
        private final List<String> keys;
        private long remainingBytes;
        private boolean eventDecoded; // Reset by wantsKeys, which is called once for each rows event.

        Collector(String tableName, List<String> keys, long maxBytes) {
            this.tableName = tableName;
            this.keys = keys;
            this.remainingBytes = maxBytes;
        }

        @Override
        public boolean wantsKeys(String table) {
            eventDecoded = false;
            return table.equals(tableName);
        }

        @Override
        public void onKey(String key, TableMapEvent table, ByteBuf event) {
            if (eventDecoded || !keys.contains(key)) {
                return;
            }
            eventDecoded = true;
            RowsEvent.read(event, Checksum.CRC32, table, change -> {
                if (!isDone() && !Collections.disjoint(keys, TransactionScan.keysOf(table, change))) {
                    BinlogChange found = new BinlogChange(table, change);
                    remainingBytes -= found.heapBytes();
                    changes.add(found);
                }
            });
        }

        @Override
        public boolean isDone() {
            return remainingBytes < 0;
        }
    }
}
