package io.shareddb.engine.mysql.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.engine.mysql.changes.EventFilter;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.log.archive.TransactionArchive;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.HeartbeatEvent;
import io.shareddb.protocol.binlog.MySqlGtidEvent;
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
final class ReaderEvents {
    /** Files are rotated early by size and age, because resuming by position scans the file from its start. */
    private static final long MAX_FILE_BYTES = 4 << 20;

    private static final Duration MAX_FILE_AGE = Duration.ofMinutes(10);
    private static final int CHECKSUM_BYTES = 4;

    private final PacketStream out;
    private final TransactionArchive archive;
    private final RelayDialect dialect;
    private final ReaderRequest request;
    private final ReaderStart start;
    private final boolean accounts;
    private final CRC32 checksum = new CRC32();
    private final ByteBuf small = Unpooled.buffer();
    private String file;
    private long position = BinlogFile.START; // the start of the next transaction
    private long resumeAt;
    private long fileMillis;
    private long epoch; // the epoch of the last format description
    private long logicalClock;
    private boolean skipped;

    /**
     * Creates a writer.
     *
     * @param accounts whether the reader may see account statements
     */
    ReaderEvents(
            PacketStream out,
            TransactionArchive archive,
            RelayDialect dialect,
            ReaderRequest request,
            ReaderStart start,
            boolean accounts) {
        this.out = out;
        this.archive = archive;
        this.dialect = dialect;
        this.request = request;
        this.start = start;
        this.accounts = accounts;
        this.file = start.file();
        this.resumeAt = start.position();
    }

    /** Writes the events with which every stream begins. */
    void open() throws IOException {
        announce(archive.committed().epoch(), request.checksum());
        if (start.have().filter(have -> !have.text().isEmpty()).isPresent()) {
            dialect.writeOpening(start.have().get(), small.clear());
            if (small.isReadable()) {
                send(small);
            }
        }
    }

    /** Returns whether the reader's start position has not been reached yet. */
    boolean isSeeking() {
        return position < resumeAt;
    }

    void heartbeat() throws IOException {
        new HeartbeatEvent(Math.max(position, resumeAt), file).write(small.clear(), dialect.serverId(), Checksum.CRC32);
        send(small);
    }

    /** Writes or skips a transaction. Must be called for every transaction, starting with the first one of the file. */
    void transaction(TransactionRecord transaction) throws IOException {
        if (position == BinlogFile.START) {
            fileMillis = transaction.timestampMillis();
        }
        if (start.have().filter(have -> have.contains(transaction.gtid())).isPresent()) {
            skipped = true;
            return;
        }
        if (position + transaction.eventBytes() <= resumeAt) {
            position += transaction.eventBytes();
            return;
        }
        EventCursor event = new EventCursor(transaction);
        event.next();
        checkServerId(event);
        boolean mySql = event.type() != EventType.MARIADB_GTID;
        if ((mySql && restartsClock(event)) || skipped || transaction.epoch() != epoch) {
            if (!isSeeking()) {
                beginFile(transaction.seq());
            }
            announce(transaction.epoch(), Checksum.CRC32);
        }
        boolean complete = events(event, new EventFilter(transaction, accounts));
        position += transaction.eventBytes();
        boolean old = transaction.timestampMillis() - fileMillis > MAX_FILE_AGE.toMillis();
        // A MySQL replica computes its position from the bytes that it receives, so it needs a rotate event after a
        // gap.
        if (position >= MAX_FILE_BYTES || old || (mySql && !complete)) {
            beginFile(transaction.seq() + 1);
            announce(epoch, Checksum.CRC32);
        }
    }

    /** Rejects a reader that has the event's server id, because a replica silently skips events with its own id. */
    private void checkServerId(EventCursor event) {
        if (serverId(event) == request.serverId()) {
            throw ReaderStart.fatal("server_id " + request.serverId()
                    + " occurs in the transaction history of this cluster; give the reader a" + " different server_id");
        }
    }

    private long serverId(EventCursor event) {
        return dialect.rewritesServerId() ? dialect.serverId() : EventHeader.serverId(event.head());
    }

    /**
     * Returns whether the logical clock restarts at this event. MySQL numbers transactions per file, and its parallel
     * applier stops if the numbers decrease within a file.
     */
    private boolean restartsClock(EventCursor gtid) {
        long before = logicalClock;
        logicalClock = MySqlGtidEvent.read(gtid.whole(), Checksum.CRC32).sequenceNumber();
        return logicalClock <= before;
    }

    private void beginFile(long seq) {
        if (position > BinlogFile.START || skipped) {
            file = BinlogFile.name(seq);
        }
        position = BinlogFile.START;
        resumeAt = BinlogFile.START;
        skipped = false;
    }

    private void announce(long formatEpoch, Checksum ofRotation) throws IOException {
        epoch = formatEpoch;
        new RotateEvent(resumeAt, file).writeArtificial(small.clear(), dialect.serverId(), ofRotation);
        send(small);
        send(EventStream.detachedFormat(archive.formatOf(epoch), dialect));
    }

    /** Writes the current and all remaining events, and returns whether the filter admitted all of them. */
    private boolean events(EventCursor event, EventFilter filter) throws IOException {
        boolean complete = true;
        do {
            boolean admitted = filter.admit(event);
            complete &= admitted;
            if (position + event.end() <= resumeAt) {
                continue;
            }
            if (position + event.start() < resumeAt) {
                throw ReaderStart.fatal("no event begins at position " + resumeAt + " of " + file);
            }
            if (event.type() == EventType.MARIADB_GTID && !request.knowsMariaDbGtids()) {
                replace(event, dialect.impliedBy(event.whole()));
            } else if (admitted) {
                copy(event);
            } else if (event.isLast()) {
                replace(event, dialect.emptyStatement());
            }
        } while (event.next());
        return complete;
    }

    private void replace(EventCursor event, List<String> statements) throws IOException {
        for (int i = 0; i < statements.size(); i++) {
            Bytes text = Bytes.of(statements.get(i).getBytes(StandardCharsets.US_ASCII));
            new QueryEvent(0, 0, "", text).write(small.clear(), serverId(event), Checksum.CRC32);
            EventHeader.setTimestamp(small, EventHeader.timestamp(event.head()));
            EventHeader.setNextPosition(small, position + (i == statements.size() - 1 ? event.end() : event.start()));
            Checksum.CRC32.fix(small);
            send(small);
        }
    }

    private void copy(EventCursor event) throws IOException {
        long bytes = event.length() - CHECKSUM_BYTES;
        ByteBuf head = event.head();
        EventHeader.setServerId(head, serverId(event));
        EventHeader.setNextPosition(head, position + event.end());
        begin(event.length());
        checksum.reset();
        bytes -= write(head.nioBuffer(0, (int) Math.min(bytes, head.readableBytes())));
        while (bytes > 0) {
            bytes -= write(event.take(bytes));
        }
        out.write(small.clear().writeIntLE((int) checksum.getValue()));
    }

    private int write(ByteBuffer piece) throws IOException {
        int bytes = piece.remaining();
        checksum.update(piece.duplicate());
        out.write(piece);
        return bytes;
    }

    private void send(ByteBuf event) throws IOException {
        begin(event.readableBytes());
        out.write(event);
    }

    private void begin(long eventBytes) throws IOException {
        out.begin(1 + eventBytes);
        out.write(ByteBuffer.allocate(1));
    }
}
