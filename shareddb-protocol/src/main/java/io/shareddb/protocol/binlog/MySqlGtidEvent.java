package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.util.UUID;

/**
 * The {@link EventType#GTID} or {@link EventType#GTID_TAGGED} event, which starts a transaction.
 *
 * <pre>
 * GTID: int&lt;1&gt; flags | 16 bytes uuid | int&lt;8&gt; number | int&lt;1&gt; 2
 *     int&lt;8&gt; last committed | int&lt;8&gt; sequence number
 *     int&lt;7&gt; commit time | if its bit 55 is set: int&lt;7&gt; original commit time
 *     length-encoded int: transaction length | further fields, not parsed
 * GTID_TAGGED: {@link TaggedGtidFields}
 * </pre>
 *
 * @param lastCommitted the sequence number, in the same file, of the last transaction that must be applied before this
 *     one
 * @param sequenceNumber the number of the transaction within its file
 * @param transactionLength the total bytes of the transaction's events, including checksums and this event; 0 if the
 *     server is older than 8.0.2
 */
public record MySqlGtidEvent(
        MySqlGtid gtid, int flags, long lastCommitted, long sequenceNumber, long transactionLength) {
    private static final int LOGICAL_CLOCK = 2;
    private static final int CLOCK_OFFSET = EventHeader.BYTES + 1 + 16 + 8;
    private static final int TIME_BYTES = 7;

    /** Parses an event of either type. The buffer is not released and its reader index does not change. */
    public static MySqlGtidEvent read(ByteBuf event, Checksum checksum) {
        ByteBuf body = EventHeader.body(event, checksum);
        try {
            return EventHeader.type(event) == EventType.GTID_TAGGED
                    ? TaggedGtidFields.read(body).toEvent()
                    : readUntagged(body);
        } catch (IllegalArgumentException e) {
            throw new MalformedPacketException("GTID event: " + e.getMessage());
        }
    }

    /**
     * Makes the transaction of a {@link EventType#GTID} event depend on all but the {@code count} transactions before
     * it. Its existing dependencies remain. The event is changed in place, and the caller must renew its checksum.
     */
    public static void limitOverlap(ByteBuf event, int count) {
        int clock = event.readerIndex() + CLOCK_OFFSET;
        if (clock + 1 + 2 * Long.BYTES <= event.writerIndex() && event.getByte(clock) == LOGICAL_CLOCK) {
            long sequenceNumber = event.getLongLE(clock + 1 + Long.BYTES);
            event.setLongLE(clock + 1, Math.max(event.getLongLE(clock + 1), sequenceNumber - 1 - count));
        }
    }

    private static MySqlGtidEvent readUntagged(ByteBuf body) {
        int flags = Fields.readInt1(body);
        UUID uuid = GtidSource.readUuid(body);
        MySqlGtid gtid = new MySqlGtid(new GtidSource(uuid, ""), Fields.readInt8(body));
        if (!body.isReadable() || body.readUnsignedByte() != LOGICAL_CLOCK) {
            return new MySqlGtidEvent(gtid, flags, 0, 0, 0);
        }
        long lastCommitted = Fields.readInt8(body);
        long sequenceNumber = Fields.readInt8(body);
        long transactionLength = 0;
        if (body.isReadable()) {
            Fields.require(body, TIME_BYTES);
            boolean originalTimeFollows = body.getByte(body.readerIndex() + TIME_BYTES - 1) < 0;
            Fields.skip(body, originalTimeFollows ? 2 * TIME_BYTES : TIME_BYTES);
            transactionLength = Fields.readLengthEncodedInt(body);
        }
        return new MySqlGtidEvent(gtid, flags, lastCommitted, sequenceNumber, transactionLength);
    }
}
