package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.engine.mysql.dump.Spool;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.wire.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * The row changes of one transaction, which can be read in both directions with bounded memory. The log can only be
 * read forward, so a large transaction is copied to a temporary file. Not thread-safe.
 */
final class SpooledChanges implements Closeable {
    private static final int BLOCK_BYTES = 64 << 10;

    private final Spool events = new Spool(Path.of(System.getProperty("java.io.tmpdir")));
    private final List<Long> blockEnds = new ArrayList<>();
    private final Map<Long, LoggedTable> tables = new LinkedHashMap<>();
    private final Set<Long> tablesWithBinaryJson = new HashSet<>();
    private long count;
    private boolean version2;

    private record LoggedTable(Bytes event, TableMapEvent map) {}

    /** Receives the changes of an undo. */
    interface StepConsumer<E extends Exception> {
        void accept(UndoStep step) throws E;
    }

    /**
     * Copies the rows of a transaction. Call this method once.
     *
     * @param rows the number of its row changes, all of which must be small enough to decode
     */
    void load(TransactionRecord transaction, long rows) throws IOException {
        count = rows;
        EventCursor cursor = new EventCursor(transaction);
        while (cursor.next()) {
            if (cursor.type() == EventType.TABLE_MAP && !tables.containsKey(cursor.tableId())) {
                ByteBuf event = cursor.view();
                tables.put(
                        cursor.tableId(), new LoggedTable(Bytes.of(event), TableMapEvent.read(event, Checksum.CRC32)));
            } else if (RowsEvent.kind(cursor.type()) != null) {
                version2 = cursor.type() >= EventType.WRITE_ROWS;
                append(cursor.view());
            }
        }
        blockEnds.add(events.size());
    }

    private void append(ByteBuf event) throws IOException {
        if (events.size() - blockStart(blockEnds.size()) >= BLOCK_BYTES) {
            blockEnds.add(events.size());
        }
        TableMapEvent table = tableOf(event).map();
        if (LosslessRowChange.needsBinaryJson(event, table)) {
            tablesWithBinaryJson.add(table.tableId());
        }
        event.getBytes(event.readerIndex(), events, event.readableBytes());
    }

    long count() {
        return count;
    }

    /** Returns whether the engine writes version 2 row events, as MySQL does. */
    boolean isVersion2() {
        return version2;
    }

    /** Returns the tables with changed rows. Engines also log the tables that a statement might have changed. */
    List<TableMapEvent> tables(Set<String> changedTables) {
        return tables.values().stream()
                .map(LoggedTable::map)
                .filter(table -> changedTables.contains(table.name()))
                .toList();
    }

    /** Returns whether the text of a previous JSON value in {@code table} lacks the types of its parts. */
    boolean needsBinaryJson(TableMapEvent table) {
        return tablesWithBinaryJson.contains(table.tableId());
    }

    /** Passes the changes in the transaction's order, without their binlog form. */
    void forEach(Consumer<UndoStep> consumer) {
        long position = 0;
        for (int block = 0; block < blockEnds.size(); block++) {
            for (ByteBuf event : readBlock(block)) {
                for (LosslessRowChange change :
                        LosslessRowChange.read(event, tableOf(event).map())) {
                    consumer.accept(new UndoStep(position++, change, null));
                }
            }
        }
    }

    /**
     * Passes the changes in reverse order.
     *
     * @param needsLoggedRows tests by its ID whether a table's changes need their binlog form
     */
    <E extends Exception> void forEachReversed(LongPredicate needsLoggedRows, StepConsumer<E> consumer) throws E {
        long position = count;
        for (int block = blockEnds.size() - 1; block >= 0; block--) {
            for (ByteBuf event : readBlock(block).reversed()) {
                LoggedTable table = tableOf(event);
                List<LosslessRowChange> changes = LosslessRowChange.read(event, table.map());
                List<LoggedRow> logged = needsLoggedRows.test(table.map().tableId())
                        ? LoggedRow.read(event, table.event(), table.map())
                        : List.of();
                for (int i = changes.size() - 1; i >= 0; i--) {
                    consumer.accept(new UndoStep(--position, changes.get(i), logged.isEmpty() ? null : logged.get(i)));
                }
            }
        }
    }

    private long blockStart(int block) {
        return block == 0 ? 0 : blockEnds.get(block - 1);
    }

    private List<ByteBuf> readBlock(int block) {
        long start = blockStart(block);
        EventCursor cursor;
        try {
            cursor = new EventCursor(
                    ByteBuffer.wrap(events.read(start).readNBytes((int) (blockEnds.get(block) - start))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<ByteBuf> found = new ArrayList<>();
        while (cursor.next()) {
            found.add(cursor.view());
        }
        return found;
    }

    private LoggedTable tableOf(ByteBuf event) {
        return Objects.requireNonNull(tables.get(RowsEvent.tableId(event, Checksum.CRC32)));
    }

    @Override
    public void close() throws IOException {
        events.close();
    }
}
