package io.shareddb.engine.mysql.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.author.AuthorCalls;
import io.shareddb.engine.mysql.author.DdlContext;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.engine.mysql.sql.HiddenSql;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.FormatDescriptionEvent;
import io.shareddb.protocol.binlog.HeartbeatEvent;
import io.shareddb.protocol.binlog.MySqlGtidEvent;
import io.shareddb.protocol.binlog.QueryEvent;
import io.shareddb.protocol.binlog.RotateEvent;
import io.shareddb.protocol.wire.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Writes binlog events for a follower's engine. Their positions refer to a virtual file that exists only for this
 * connection, and their checksums are recomputed. Not thread-safe.
 */
final class EventStream {
    private static final int CHECKSUM_BYTES = 4;
    private static final int EMPTY_QUERY_BYTES = EventHeader.BYTES + 14 + CHECKSUM_BYTES;
    private static final int START_POSITION = 4;

    private final PacketStream out;
    private final RelayDialect dialect;
    private final AuthorCalls authors;
    private final AppliedKeys keys;
    private final MergeTableSplit mergeTables;
    private final StoredColumnCheck storedColumns;
    private final RowStatements rowStatements;
    private final ApplierOverlap overlap;
    private final CRC32 checksum = new CRC32();
    private final ByteBuf scratch = Unpooled.buffer(256);

    private int fileNumber;
    private long position = START_POSITION;

    EventStream(PacketStream out, RelayDialect dialect, ReplicaProgress progress) {
        this.out = out;
        this.authors = new AuthorCalls(progress::access, progress.accountHolder());
        this.keys = new AppliedKeys(progress, () -> {
            writeHeartbeat();
            out.flush();
        });
        this.mergeTables = new MergeTableSplit(keys, this::copyEvent);
        this.storedColumns = new StoredColumnCheck(keys, mergeTables);
        this.rowStatements = new RowStatements(keys, storedColumns);
        this.overlap = new ApplierOverlap(keys, dialect.maxOverlap());
        this.dialect = dialect;
    }

    /** Returns the current position in the virtual file. */
    long position() {
        return position;
    }

    AppliedKeys keys() {
        return keys;
    }

    /** Starts the next virtual file. */
    void rotate(ByteBuffer formatDescription) throws IOException {
        fileNumber++;
        position = START_POSITION;
        new RotateEvent(START_POSITION, fileName())
                .writeArtificial(scratch.clear(), dialect.serverId(), Checksum.CRC32);
        out.writeEvent(scratch);
        out.writeEvent(detachedFormat(formatDescription, dialect));
    }

    private String fileName() {
        return String.format(Locale.ROOT, "raft.%06d", fileNumber);
    }

    /**
     * Returns a copy of the leader's format description event without its position, which does not apply to the virtual
     * file.
     */
    static ByteBuf detachedFormat(ByteBuffer event, RelayDialect dialect) {
        ByteBuf copy = Unpooled.copiedBuffer(event);
        copy.setByte(copy.readableBytes() - CHECKSUM_BYTES - 1, Checksum.CRC32.number()); // all events use CRC32
        if (dialect.rewritesServerId()) {
            EventHeader.setServerId(copy, dialect.serverId());
        }
        FormatDescriptionEvent.detach(copy);
        return copy;
    }

    /** Writes the event that announces the start position of the stream, if the dialect has one. */
    void writeStartPosition(EnginePosition from) throws IOException {
        dialect.writeStartEvent(from, scratch.clear());
        if (scratch.isReadable()) {
            out.writeEvent(scratch);
        }
    }

    void writeHeartbeat() throws IOException {
        ByteBuf event = Unpooled.buffer(); // The scratch buffer is in use while a transaction waits for its keys.
        new HeartbeatEvent(position, fileName()).write(event, dialect.serverId(), Checksum.CRC32);
        out.writeEvent(event);
    }

    /** Writes all events of a transaction. */
    void writeTransaction(TransactionRecord transaction) throws IOException {
        EventCursor cursor = new EventCursor(transaction, scratch);
        StatementRepair repair = new StatementRepair(transaction, keys);
        RowOrder order = new RowOrder(keys);
        boolean mariaDb = false;
        boolean zoneReset = false;
        while (cursor.next()) {
            mariaDb |= cursor.type() == EventType.MARIADB_GTID;
            boolean isStatement = cursor.type() == EventType.QUERY && cursor.length() > EMPTY_QUERY_BYTES;
            if (cursor.type() == EventType.GTID) {
                MySqlGtidEvent.limitOverlap(cursor.readFully(), overlap.next(transaction));
            } else if (cursor.type() == EventType.QUERY && cursor.isEngineText()) {
                QueryEvent.markAsEngineText(cursor.readFully());
                overlap.drain(); // MySQL 8.4 logs no dependency on this statement, so a worker could miss the table.
                repair = new StatementRepair(transaction, null); // A query for keys would wait for the new table.
                mergeTables.setEnabled(false);
                storedColumns.setEnabled(false);
            } else if (mariaDb && isStatement) {
                removeHiddenSql(cursor);
            }
            if (mariaDb && !zoneReset && cursor.type() == EventType.TABLE_MAP) {
                resetZone();
                zoneReset = true;
            }
            copyRepaired(isStatement ? asAuthor(cursor, mariaDb) : cursor, repair, order);
        }
        mergeTables.setEnabled(true);
        storedColumns.setEnabled(true);
    }

    /** Returns the event that makes the applier run a statement in the context that the log has for it, if any. */
    private EventCursor asAuthor(EventCursor statement, boolean mariaDb) throws IOException {
        var _ = statement.statementBytes(); // Reads the status variables.
        Optional<DdlContext> context = DdlContext.of(statement.head());
        if (context.isEmpty()) {
            return statement;
        }
        ByteBuf event =
                Unpooled.copiedBuffer(statement.isTooLargeToDecode() ? statement.head() : statement.readFully());
        return keys.query(session -> authors.replace(event, context.get(), mariaDb, session))
                .map(EventCursor::at)
                .orElse(statement);
    }

    /** Removes the procedures that the written transactions call, once the engine has applied {@code written}. */
    void dropProcedures(EnginePosition written) throws IOException {
        if (authors.needsCleanUp()) {
            keys.awaitBeforeQueries(written);
            var _ = keys.query(session -> {
                authors.cleanUp(session);
                return true;
            });
        }
    }

    /** MariaDB's applier keeps the time zone of an earlier statement, and would compute generated columns in it. */
    private void resetZone() throws IOException {
        ByteBuf event = Unpooled.buffer();
        new QueryEvent(0, 0, "", Bytes.utf8("SET time_zone=DEFAULT")).write(event, dialect.serverId(), Checksum.CRC32);
        copyEvent(EventCursor.at(event));
    }

    /**
     * Replaces a statement that may hide SQL with a syntax error. The follower then reseeds, and so gets the leader's
     * result even if the statement was honest.
     */
    private static void removeHiddenSql(EventCursor cursor) {
        ByteBuf text = cursor.statementBytes();
        HiddenSql sql = new HiddenSql(
                text.toString(StandardCharsets.ISO_8859_1), cursor.length() > EventCursor.MAX_STATEMENT_BYTES);
        if (sql.isForgeable() || sql.grantsRoleToCurrentUser()) {
            for (int i = 0; i < text.readableBytes(); i++) {
                text.setByte(
                        text.readerIndex() + i, i < AuthorCalls.REFUSAL.length() ? AuthorCalls.REFUSAL.charAt(i) : ' ');
            }
        }
    }

    /**
     * Writes transactions as one, with the GTID event and the commit event of the last one. Omits commit markers.
     *
     * @param transactions consecutive transactions for which {@link RelayDialect#isMergeable} holds
     */
    void writeMerged(List<TransactionRecord> transactions) throws IOException {
        TransactionRecord last = transactions.get(transactions.size() - 1);
        EventCursor gtid = new EventCursor(last, scratch);
        gtid.next();
        dialect.adaptToMerge(gtid.readFully(), transactions);
        copyEvent(gtid);
        resetZone();
        RowOrder order = new RowOrder(keys);
        for (TransactionRecord transaction : transactions) {
            EventCursor cursor = new EventCursor(transaction, scratch);
            StatementRepair repair = new StatementRepair(transaction, keys);
            for (boolean found = cursor.moveToSecondEvent(); found; found = cursor.next()) {
                if (cursor.isLast() ? transaction.seq() == last.seq() : cursor.type() != EventType.QUERY) {
                    copyRepaired(cursor, repair, order);
                }
            }
        }
    }

    private void copyRepaired(EventCursor cursor, StatementRepair repair, RowOrder order) throws IOException {
        repair.writeBefore(cursor, rowStatements);
        List<ByteBuf> parts = order.split(cursor);
        for (int i = 0; i < parts.size() - 1; i++) {
            mergeTables.write(EventCursor.at(parts.get(i)));
        }
        EventCursor last = parts.isEmpty() ? cursor : EventCursor.at(parts.get(parts.size() - 1));
        if (repair.splitsAfter(cursor) || (!parts.isEmpty() && cursor.endsStatement())) {
            last.markStatementEnd();
        }
        rowStatements.write(last);
    }

    /** Writes the current event of {@code cursor}. */
    private void copyEvent(EventCursor cursor) throws IOException {
        ByteBuf head = cursor.head();
        head.writerIndex((int) Math.min(head.writerIndex(), cursor.length() - CHECKSUM_BYTES));
        position += cursor.length();
        out.beginEvent(cursor.length());
        EventHeader.setNextPosition(head, position);
        if (dialect.rewritesServerId()) {
            EventHeader.setServerId(head, dialect.serverId());
        }
        long remaining = cursor.length() - head.readableBytes() - CHECKSUM_BYTES;
        checksum.reset();
        checksum.update(head.nioBuffer());
        out.write(head);
        while (remaining > 0) {
            ByteBuffer chunk = cursor.readChunk(remaining);
            remaining -= chunk.remaining();
            checksum.update(chunk.duplicate());
            out.write(chunk);
        }
        cursor.skipRest(); // the old checksum
        out.write(head.clear().writeIntLE((int) checksum.getValue()));
    }
}
