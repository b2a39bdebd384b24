package io.shareddb.engine.mysql.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.FormatDescriptionEvent;
import io.shareddb.protocol.binlog.HeartbeatEvent;
import io.shareddb.protocol.binlog.RotateEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.zip.CRC32;

/**
 * Writes binlog events for a follower's engine. Their positions refer to a virtual file that exists only for this
 * connection, and their checksums are recomputed. Not thread-safe.
 *
 * <pre>
 * payload: 00 | event
 * </pre>
 */
final class EventStream {
    private static final int CHECKSUM_BYTES = 4;
    private static final int FIRST_EVENT = 4;

    private final PacketStream out;
    private final RelayDialect dialect;
    private final CRC32 checksum = new CRC32();
    private final ByteBuf small = Unpooled.buffer(256);
    private int file;
    private long position = FIRST_EVENT;

    EventStream(PacketStream out, RelayDialect dialect) {
        this.out = out;
        this.dialect = dialect;
    }

    /** Returns the current position in the virtual file. */
    long position() {
        return position;
    }

    /** Starts the next virtual file. */
    void rotate(ByteBuffer formatDescription) throws IOException {
        file++;
        position = FIRST_EVENT;
        new RotateEvent(FIRST_EVENT, fileName()).writeArtificial(small.clear(), dialect.serverId(), Checksum.CRC32);
        whole(small);
        whole(detachedFormat(formatDescription, dialect));
    }

    private String fileName() {
        return String.format(Locale.ROOT, "raft.%06d", file);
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
    void opening(EnginePosition from) throws IOException {
        dialect.writeOpening(from, small.clear());
        if (small.isReadable()) {
            whole(small);
        }
    }

    void heartbeat() throws IOException {
        new HeartbeatEvent(position, fileName()).write(small.clear(), dialect.serverId(), Checksum.CRC32);
        whole(small);
    }

    private void whole(ByteBuf event) throws IOException {
        begin(event.readableBytes());
        out.write(event);
    }

    private void begin(long eventBytes) throws IOException {
        out.begin(1 + eventBytes);
        out.write(ByteBuffer.allocate(1));
    }

    /** Writes all events of a transaction. */
    void transaction(TransactionRecord transaction) throws IOException {
        EventCursor cursor = new EventCursor(transaction, small);
        while (cursor.next()) {
            event(cursor);
        }
    }

    /** Writes the current event of {@code cursor}, whose header is in {@link #small}. */
    private void event(EventCursor cursor) throws IOException {
        position += cursor.length();
        begin(cursor.length());
        EventHeader.setNextPosition(small, position);
        if (dialect.rewritesServerId()) {
            EventHeader.setServerId(small, dialect.serverId());
        }
        checksum.reset();
        checksum.update(small.nioBuffer());
        out.write(small);
        long remaining = cursor.length() - EventHeader.BYTES - CHECKSUM_BYTES;
        while (remaining > 0) {
            ByteBuffer piece = cursor.take(remaining);
            remaining -= piece.remaining();
            checksum.update(piece.duplicate());
            out.write(piece);
        }
        cursor.skipRest(); // the old checksum
        out.write(small.clear().writeIntLE((int) checksum.getValue()));
    }
}
