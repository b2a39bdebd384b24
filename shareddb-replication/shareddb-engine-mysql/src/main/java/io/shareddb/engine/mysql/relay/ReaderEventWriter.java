package io.shareddb.engine.mysql.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.engine.mysql.changes.EventFilter;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.log.history.ReadableHistory;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.HeartbeatEvent;
import io.shareddb.protocol.binlog.QueryEvent;
import io.shareddb.protocol.binlog.RotateEvent;
import io.shareddb.protocol.wire.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.zip.CRC32;

/** Writes transactions as the events of {@link BinlogFile}s for one external reader. Not thread-safe. */
final class ReaderEventWriter {
    /** Files are rotated early by size and age, because resuming by position scans the file from its start. */
    private static final long MAX_FILE_BYTES = 4 << 20;

    private static final Duration MAX_FILE_AGE = Duration.ofMinutes(10);
    private static final int CHECKSUM_BYTES = 4;

    private final PacketStream out;
    private final ReadableHistory history;
    private final RelayDialect dialect;
    private final ReaderRequest request;
    private final ReaderStart start;
    private final boolean includeAccounts;
    private final CRC32 checksum = new CRC32();
    private final ByteBuf scratch = Unpooled.buffer();
    private String file;
    private long position = BinlogFile.START_POSITION; // the start of the next transaction
    private long resumePosition;
    private long fileStartMillis;
    private long epoch; // the epoch of the last format description
    private final LogicalClock clock = new LogicalClock();
    private boolean skippedTransactions;

    /**
     * Creates a writer.
     *
     * @param includeAccounts whether the reader may see account statements
     */
    ReaderEventWriter(
            PacketStream out,
            ReadableHistory history,
            RelayDialect dialect,
            ReaderRequest request,
            ReaderStart start,
            boolean includeAccounts) {
        this.out = out;
        this.history = history;
        this.dialect = dialect;
        this.request = request;
        this.start = start;
        this.includeAccounts = includeAccounts;
        this.file = start.file();
        this.resumePosition = start.position();
    }

    /** Writes the events with which every stream begins. */
    void open() throws IOException {
        writeFileHeader(history.committed().epoch(), request.checksum());
        if (start.executed().filter(executed -> !executed.text().isEmpty()).isPresent()) {
            dialect.writeStartEvent(start.executed().get(), scratch.clear());
            if (scratch.isReadable()) {
                out.writeEvent(scratch);
            }
        }
    }

    /** Returns whether the reader's start position has not been reached yet. */
    boolean isSeeking() {
        return position < resumePosition;
    }

    void writeHeartbeat() throws IOException {
        new HeartbeatEvent(Math.max(position, resumePosition), file)
                .write(scratch.clear(), dialect.serverId(), Checksum.CRC32);
        out.writeEvent(scratch);
    }

    /** Writes or skips a transaction. Must be called for every transaction, starting with the first one of the file. */
    void writeTransaction(TransactionRecord transaction) throws IOException {
        if (position == BinlogFile.START_POSITION) {
            fileStartMillis = transaction.timestampMillis();
        }
        if (start.executed()
                .filter(executed -> executed.contains(transaction.transactionId()))
                .isPresent()) {
            skippedTransactions = true;
            return;
        }
        if (position + transaction.eventBytes() <= resumePosition) {
            position += transaction.eventBytes();
            return;
        }
        EventCursor event = new EventCursor(transaction);
        event.next();
        checkServerId(event);
        boolean mySql = event.type() != EventType.MARIADB_GTID;
        if (clock.restartsAt(event) || skippedTransactions || transaction.epoch() != epoch) {
            if (!isSeeking()) {
                beginFile(transaction.seq());
            }
            writeFileHeader(transaction.epoch(), Checksum.CRC32);
        }
        boolean allAdmitted = writeEvents(event, new EventFilter(transaction, includeAccounts));
        position += transaction.eventBytes();
        boolean expired = transaction.timestampMillis() - fileStartMillis > MAX_FILE_AGE.toMillis();
        // A MySQL replica computes its position from the bytes that it receives, so it needs a rotate event after a
        // gap.
        if (position >= MAX_FILE_BYTES || expired || (mySql && !allAdmitted)) {
            beginFile(transaction.seq() + 1);
            writeFileHeader(epoch, Checksum.CRC32);
        }
    }

    /** Rejects a reader that has the event's server id, because a replica silently skips events with its own id. */
    private void checkServerId(EventCursor event) {
        if (serverId(event) == request.serverId()) {
            throw ReaderStart.fatalError("server_id " + request.serverId()
                    + " occurs in the transaction history of this cluster; give the reader a different server_id");
        }
    }

    private long serverId(EventCursor event) {
        return dialect.rewritesServerId() ? dialect.serverId() : EventHeader.serverId(event.head());
    }

    private void beginFile(long seq) {
        if (position > BinlogFile.START_POSITION || skippedTransactions) {
            file = BinlogFile.name(seq);
        }
        position = BinlogFile.START_POSITION;
        resumePosition = BinlogFile.START_POSITION;
        skippedTransactions = false;
    }

    private void writeFileHeader(long formatEpoch, Checksum rotateChecksum) throws IOException {
        epoch = formatEpoch;
        new RotateEvent(resumePosition, file).writeArtificial(scratch.clear(), dialect.serverId(), rotateChecksum);
        out.writeEvent(scratch);
        out.writeEvent(EventStream.detachedFormat(history.formatOf(epoch), dialect));
    }

    /** Writes the current and all remaining events, and returns whether the filter admitted all of them. */
    private boolean writeEvents(EventCursor event, EventFilter filter) throws IOException {
        boolean allAdmitted = true;
        do {
            boolean admitted = filter.accept(event);
            allAdmitted &= admitted;
            if (position + event.end() <= resumePosition) {
                continue;
            }
            if (position + event.start() < resumePosition) {
                throw ReaderStart.fatalError("no event begins at position " + resumePosition + " of " + file);
            }
            if (event.type() == EventType.MARIADB_GTID && !request.supportsMariaDbGtids()) {
                replace(event, dialect.impliedStatements(event.readFully()));
            } else if (admitted) {
                copy(event);
            } else if (event.isLast()) {
                replace(event, dialect.placeholderStatements());
            }
        } while (event.next());
        return allAdmitted;
    }

    private void replace(EventCursor event, List<String> statements) throws IOException {
        for (int i = 0; i < statements.size(); i++) {
            Bytes text = Bytes.of(statements.get(i).getBytes(StandardCharsets.US_ASCII));
            new QueryEvent(0, 0, "", text).write(scratch.clear(), serverId(event), Checksum.CRC32);
            EventHeader.setTimestamp(scratch, EventHeader.timestamp(event.head()));
            EventHeader.setNextPosition(scratch, position + (i == statements.size() - 1 ? event.end() : event.start()));
            Checksum.CRC32.recompute(scratch);
            out.writeEvent(scratch);
        }
    }

    private void copy(EventCursor event) throws IOException {
        long bytes = event.length() - CHECKSUM_BYTES;
        ByteBuf head = event.head();
        EventHeader.setServerId(head, serverId(event));
        EventHeader.setNextPosition(head, position + event.end());
        out.beginEvent(event.length());
        checksum.reset();
        bytes -= write(head.nioBuffer(0, (int) Math.min(bytes, head.readableBytes())));
        while (bytes > 0) {
            bytes -= write(event.readChunk(bytes));
        }
        out.write(scratch.clear().writeIntLE((int) checksum.getValue()));
    }

    private int write(ByteBuffer chunk) throws IOException {
        int bytes = chunk.remaining();
        checksum.update(chunk.duplicate());
        out.write(chunk);
        return bytes;
    }
}
