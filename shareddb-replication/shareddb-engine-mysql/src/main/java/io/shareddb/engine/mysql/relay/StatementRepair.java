package io.shareddb.engine.mysql.relay;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.catalog.ForeignKey;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.engine.mysql.hazard.Footprint.Name;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.RowsEvent.Kind;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Plans additional events for the statements of one transaction that an applier would not reproduce. Not thread-safe.
 *
 * <p>An applier takes {@code foreign_key_checks} from the first rows event of a statement, although a trigger can
 * change it. The statement is therefore split wherever the flag changes.
 *
 * <p>Engines log the deletion of a row that a cascade of the same statement has already deleted (MySQL bug 102586, and
 * triggers on both engines). The log does not show whether that has happened. A row that a cascade may reach is
 * therefore deleted before the cascade and inserted again after it, both without foreign key checks. The logged
 * deletion then succeeds in either case, and a row that the follower really lacks still stops the applier.
 */
final class StatementRepair {
    /** Limits the memory for added events. The plan continues as they are sent. */
    private static final int MAX_PENDING_BYTES = 8 << 20;

    /** A larger event is read again when it is due. */
    private static final int MAX_HELD_EVENT_BYTES = 128 << 10;

    private static final int BYTES_PER_ENTRY = 256;

    /** Sends the current event of a cursor. */
    interface Sink {
        void write(EventCursor event) throws IOException;
    }

    /** An unchecked copy of the deletion at {@code offset}, whose event is {@code held} unless it is large. */
    private record Copy(Kind kind, long offset, @Nullable ByteBuf held) {
        int bytes() {
            return BYTES_PER_ENTRY + (held == null ? 0 : held.readableBytes());
        }
    }

    private record Change(Name table, @Nullable Kind kind) {}

    private final TransactionRecord transaction;
    private final @Nullable AppliedKeys appliedKeys;
    private final Map<Kind, EventCursor> rereaders = new EnumMap<>(Kind.class);
    private @Nullable EventCursor lookahead;

    // The plan for the lookahead's statement. All positions are offsets in the transaction.
    private final Map<Long, ByteBuf> maps = new LinkedHashMap<>();
    private final Map<Long, Name> tables = new HashMap<>();
    private final Map<Long, List<Copy>> splits = new HashMap<>(); // with the rows events to add there
    private final Map<Change, Long> lastEnds = new HashMap<>();
    private long rowsStart;
    private long firstUnsent;
    private long pendingBytes;

    StatementRepair(TransactionRecord transaction, @Nullable AppliedKeys keys) {
        this.transaction = transaction;
        this.appliedKeys = keys;
    }

    /** Writes the events that must precede the current event. Call this method for each event, in order. */
    void writeBefore(EventCursor event, Sink out) throws IOException {
        if (event.hasRows() && !event.endsStatement()) {
            planAhead(event);
        }
        List<Copy> copies = splits.remove(event.start());
        if (copies == null) {
            return;
        }
        if (event.start() != rowsStart) {
            writeMaps(out);
        }
        for (Copy copy : copies) {
            pendingBytes -= copy.bytes();
            EventCursor rows = copy.held() == null ? reread(copy) : EventCursor.at(copy.held());
            rows.makeUnchecked(copy.kind());
            out.write(rows);
            writeMaps(out);
        }
    }

    /** Returns whether the current event, which was passed to {@link #writeBefore}, must now end its statement. */
    boolean splitsAfter(EventCursor event) {
        return event.hasRows() && splits.containsKey(event.end());
    }

    /** An applier forgets the table maps at the end of each statement. */
    private void writeMaps(Sink out) throws IOException {
        for (ByteBuf map : maps.values()) {
            out.write(EventCursor.at(map));
        }
    }

    private EventCursor reread(Copy copy) {
        EventCursor cursor = rereaders.get(copy.kind());
        if (cursor == null || cursor.end() > copy.offset()) {
            cursor = new EventCursor(transaction);
            rereaders.put(copy.kind(), cursor);
        }
        while (cursor.end() <= copy.offset()) {
            cursor.next();
        }
        return cursor;
    }

    /** Extends the plan beyond {@code current}, but not beyond the end of its statement. */
    private void planAhead(EventCursor current) throws IOException {
        EventCursor ahead = lookahead == null ? new EventCursor(transaction) : lookahead;
        lookahead = ahead;
        long quietSinceNanos = System.nanoTime();
        while (!ahead.isLast()
                && (ahead.end() <= current.end()
                        || (!endsStatement(ahead)
                                && tables.size() > 1
                                && pendingBytes + (long) BYTES_PER_ENTRY * splits.size() < MAX_PENDING_BYTES))) {
            firstUnsent = current.start() == rowsStart ? rowsStart : current.end();
            planNext(ahead);
            if (appliedKeys != null && System.nanoTime() - quietSinceNanos > TimeUnit.SECONDS.toNanos(1)) {
                appliedKeys.keepAlive().flush();
                quietSinceNanos = System.nanoTime();
            }
        }
    }

    private static boolean endsStatement(EventCursor event) {
        return event.hasRows() && event.endsStatement();
    }

    private void planNext(EventCursor event) throws IOException {
        if (endsStatement(event)) {
            maps.clear();
            tables.clear();
            lastEnds.clear();
        }
        boolean checked = event.hasRows() && event.checksForeignKeys();
        event.next();
        if (event.type() == EventType.TABLE_MAP) {
            maps.put(event.tableId(), event.readFully());
            tables.put(event.tableId(), new Name(event.database(), event.table()));
            rowsStart = event.end();
        } else if (event.hasRows()) {
            if (event.start() > rowsStart && checked != event.checksForeignKeys()) {
                splits.putIfAbsent(event.start(), new ArrayList<>());
            }
            Name table = tables.get(event.tableId());
            if (table != null && appliedKeys != null) {
                planRows(event, new Change(table, RowsEvent.kind(event.type())), appliedKeys);
            }
        }
    }

    private void planRows(EventCursor event, Change change, AppliedKeys keys) throws IOException {
        long position = change.kind() == Kind.DELETE && event.checksForeignKeys()
                ? positionBeforeCascade(change.table(), keys)
                : 0;
        if (position > 0) {
            planMove(change.table(), event, position, keys);
        }
        lastEnds.put(change, event.end());
    }

    private void add(long position, Copy copy) {
        pendingBytes += copy.bytes();
        splits.computeIfAbsent(position, _ -> new ArrayList<>()).add(copy);
    }

    /**
     * Returns the position after the last event that may change or need the rows of {@code table}, if a cascade
     * may reach them after that position. Otherwise returns 0.
     */
    private long positionBeforeCascade(Name table, AppliedKeys keys) throws IOException {
        long cascadeEnd = 0;
        for (Map.Entry<Change, Long> last : lastEnds.entrySet()) {
            Name other = last.getKey().table();
            if (last.getKey().kind() == Kind.DELETE
                    && !other.equals(table)
                    && keys.hasAncestor(table, other, ForeignKey::propagatesDelete)) {
                cascadeEnd = Math.max(cascadeEnd, last.getValue());
            }
        }
        long position = Math.max(rowsStart, firstUnsent);
        for (Map.Entry<Change, Long> last : lastEnds.entrySet()) {
            if (position < cascadeEnd && involves(last.getKey(), table, keys)) {
                position = Math.max(position, last.getValue());
            }
        }
        return position < cascadeEnd ? position : 0;
    }

    private boolean involves(Change change, Name table, AppliedKeys keys) throws IOException {
        return change.table().equals(table)
                || (change.kind() != Kind.DELETE && keys.hasAncestor(change.table(), table, key -> true))
                || (change.kind() != Kind.DELETE
                        && change.kind() != Kind.INSERT
                        && keys.hasAncestor(table, change.table(), ForeignKey::propagatesUpdate));
    }

    /**
     * Removes the event's rows from {@code position} until their deletion. A row must stay
     * if {@code SET NULL} may change a value that another key refers to, or by which the applier finds the row.
     */
    private void planMove(Name table, EventCursor event, long position, AppliedKeys keys) throws IOException {
        List<String> nulled = keys.of(table, false).stream()
                .filter(ForeignKey::setsNullOnDelete)
                .flatMap(key -> key.columns().stream())
                .toList();
        List<ForeignKey> related = keys.above(table, key -> true);
        related.addAll(nulled.isEmpty() ? List.of() : keys.of(table, true));
        for (ForeignKey key : related) {
            if (keys.of(Name.parentOf(key), false).stream().anyMatch(key::isNulledBy)) {
                return;
            }
        }
        TableMapEvent map = TableMapEvent.read(Objects.requireNonNull(maps.get(event.tableId())), Checksum.CRC32);
        if (map.columns().stream().anyMatch(column -> "FTS_DOC_ID".equals(column.name()))) {
            return; // InnoDB never accepts a document ID twice.
        }
        ByteBuf held = event.length() > MAX_HELD_EVENT_BYTES ? null : event.readFully();
        if (map.key().isEmpty() && !nulled.isEmpty()) {
            held = event.isTooLargeToDecode() ? null : RowsEvent.beforeFirstNull(event.readFully(), map, nulled);
            if (held == null) {
                return;
            }
        }
        add(position, new Copy(Kind.DELETE, event.start(), held));
        add(event.start(), new Copy(Kind.INSERT, event.start(), held));
    }
}
