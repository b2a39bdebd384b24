package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Finds the changes of one row in a transaction. Stateless; performs blocking file I/O. */
public final class RowSearch {
    private RowSearch() {}

    /**
     * Returns the changes of the row in order.
     *
     * @param table the table, as {@code database.table}
     * @param key the primary key before or after the change, in the format of {@link RowKeys}
     * @param maxBytes the approximate heap limit for the result; the first change is always returned
     */
    public static List<RowChange> changes(TransactionRecord transaction, String table, String key, long maxBytes) {
        Collector collector = new Collector(table, RowKeys.spellings(key), maxBytes);
        new TransactionScan(transaction).read(Long.MAX_VALUE, collector);
        return collector.changes;
    }

    private static final class Collector implements TransactionScan.Keys {
        private final List<RowChange> changes = new ArrayList<>();
        private final String name;
        private final List<String> keys;
        private long bytesLeft;
        private boolean eventDecoded;

        Collector(String name, List<String> keys, long maxBytes) {
            this.name = name;
            this.keys = keys;
            this.bytesLeft = maxBytes;
        }

        @Override
        public boolean wanted(String table) {
            eventDecoded = false;
            return table.equals(name);
        }

        @Override
        public void key(String key, TableMapEvent table, ByteBuf event) {
            if (eventDecoded || !keys.contains(key)) {
                return;
            }
            eventDecoded = true;
            RowsEvent.read(event, Checksum.CRC32, table, change -> {
                if (!enough() && !Collections.disjoint(keys, TransactionScan.keysOf(table, change))) {
                    RowChange found = new RowChange(table, change);
                    bytesLeft -= found.heapBytes();
                    changes.add(found);
                }
            });
        }

        @Override
        public boolean enough() {
            return bytesLeft < 0;
        }
    }
}
