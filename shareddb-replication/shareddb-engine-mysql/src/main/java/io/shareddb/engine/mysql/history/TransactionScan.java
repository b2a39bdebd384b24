package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.engine.history.changes.TransactionOverview.LoggedStatement;
import io.shareddb.engine.history.changes.TransactionOverview.TableCounts;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.engine.mysql.sql.LoggedSql;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A single pass over a transaction that decodes at most the primary keys of its rows. Rows that are too large or have
 * an unknown format are skipped. Not thread-safe; performs blocking file I/O.
 */
final class TransactionScan {
    private static final int MAX_STATEMENTS = 20;

    private final TransactionRecord transaction;
    private final Map<Long, TableMapEvent> tables = new HashMap<>();
    private final Map<String, TableCounts> counts = new LinkedHashMap<>();
    private final List<LoggedStatement> statements = new ArrayList<>();
    private boolean skippedEvents;

    /** Receives the primary keys of changed rows. */
    interface KeyListener {
        /** Returns whether the keys of {@code table} should be decoded. Called for each rows event. */
        boolean wantsKeys(String table);

        /**
         * Receives a key that a row had before or after a change. {@code event} contains the row, and the caller keeps
         * ownership of it.
         */
        default void onKey(String key, TableMapEvent table, ByteBuf event) {}

        /** Returns whether the scan can stop. */
        default boolean isDone() {
            return false;
        }
    }

    TransactionScan(TransactionRecord transaction) {
        this.transaction = transaction;
    }

    /** Scans at most about {@code maxBytes} of the transaction and returns its overview. */
    TransactionOverview read(long maxBytes, KeyListener listener) {
        EventCursor events = new EventCursor(transaction);
        while (events.end() <= maxBytes && !listener.isDone() && events.next()) {
            if (events.isTooLargeToDecode()) {
                markSkipped();
            } else if (events.type() == EventType.QUERY) {
                readStatement(events.statement());
            } else {
                read(events.view(), listener);
            }
        }

        return new TransactionOverview(
                transaction.seq(),
                transaction.timestampMillis(),
                transaction.transactionId().text(),
                transaction.eventBytes(),
                List.copyOf(counts.values()),
                statements,
                events.isLast() && !skippedEvents);
    }

    private void read(ByteBuf event, KeyListener listener) {
        int type = EventHeader.type(event);

        RowsEvent.Kind kind = RowsEvent.kind(type);
        try {
            if (type == EventType.TABLE_MAP) {
                TableMapEvent table = TableMapEvent.read(event, Checksum.CRC32);
                tables.put(table.tableId(), table);
            } else if (kind != null) {
                readRows(event, kind, listener);
            }
        } catch (MalformedPacketException | IndexOutOfBoundsException | NumberFormatException e) {
            markSkipped();
        }
    }

    /** Records that an event was skipped. Its rows may belong to any table that was mapped so far. */
    private void markSkipped() {
        skippedEvents = true;
        tables.values().forEach(table -> counts.putIfAbsent(table.name(), new TableCounts(table.name(), 0, 0, 0)));
    }

    private void readStatement(LoggedSql statement) {
        if (statements.size() < MAX_STATEMENTS) {
            TransactionDecoder.decodeStatement(statement, statements::add);
        }
    }

    private void readRows(ByteBuf event, RowsEvent.Kind kind, KeyListener listener) {
        TableMapEvent table = tables.get(RowsEvent.tableId(event, Checksum.CRC32));
        if (table == null) {
            throw new MalformedPacketException("rows without a table map event");
        }
        String name = table.name();
        BitSet keyColumns = new BitSet();
        if (listener.wantsKeys(name)) {
            table.key().forEach(keyColumns::set);
        }
        int rowCount = RowsEvent.read(event, Checksum.CRC32, table, keyColumns::get, change -> {
            if (!keyColumns.isEmpty()) {
                keysOf(table, change).forEach(key -> listener.onKey(key, table, event));
            }
        });
        counts.merge(name, countsOf(name, kind, rowCount), TableCounts::plus);
    }

    /** Returns the primary key of the row, or the old and the new key if an update changed it. */
    static List<String> keysOf(TableMapEvent table, RowsEvent.Change change) {
        List<@Nullable Object> before = change.before();
        List<@Nullable Object> after = change.after();
        String first = RowKeys.format(table, Objects.requireNonNull(before == null ? after : before));
        String second = before == null || after == null ? first : RowKeys.format(table, after);
        return first.equals(second) ? List.of(first) : List.of(first, second);
    }

    static TableCounts countsOf(String table, RowsEvent.Kind kind, long rows) {
        return switch (kind) {
            case INSERT -> new TableCounts(table, rows, 0, 0);
            case UPDATE -> new TableCounts(table, 0, rows, 0);
            case DELETE -> new TableCounts(table, 0, 0, rows);
        };
    }
}
