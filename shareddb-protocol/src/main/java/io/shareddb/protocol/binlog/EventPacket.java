package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.shareddb.protocol.packet.EofPacket;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.Packet;
import io.shareddb.protocol.wire.PayloadEncoder;
import io.shareddb.protocol.wire.SequenceCounter;

/**
 * Reads and writes the payloads of the stream that a server sends in response to a dump command.
 *
 * <pre>
 * int&lt;1&gt; 00
 * only to a semi-synchronous replica: int&lt;1&gt; EF | int&lt;1&gt; 01 if an acknowledgement is requested
 * rest: event
 * </pre>
 *
 * <p>An error packet terminates the stream. A non-blocking dump terminates with an EOF packet.
 *
 * <p>Sequence numbers continue from the dump command, modulo 256. However, an engine restarts at 1 after each event
 * that requests an acknowledgement, so the caller must then set the decoder's counter to 1.
 */
public final class EventPacket {
    private EventPacket() {}

    /**
     * Consumes the prefix before the event and validates the event's header. Afterwards the readable bytes of
     * {@code payload} are the event. The caller keeps ownership of the buffer.
     *
     * @param semiSync whether the stream has acknowledgement flags, as requested with {@code @rpl_semi_sync_slave}
     *     (MySQL: {@code @rpl_semi_sync_replica})
     * @return whether the server requests an acknowledgement
     * @throws SqlException if the payload is an error packet
     */
    public static boolean readAckRequest(ByteBuf payload, boolean semiSync) {
        if (ErrPacket.matches(payload)) {
            throw new SqlException(ErrPacket.read(payload));
        }
        int marker = Fields.readInt1(payload);
        if (marker != 0) {
            throw new MalformedPacketException("binlog stream: packet starts with 0x" + Integer.toHexString(marker));
        }
        boolean ackRequested = false;
        if (semiSync) {
            int magic = Fields.readInt1(payload);
            if (magic != SemiSyncAck.MAGIC) {
                throw new MalformedPacketException(
                        "binlog stream without semi-sync flags: 0x" + Integer.toHexString(magic) + " (expected: 0xef)");
            }
            ackRequested = Fields.readInt1(payload) != 0;
        }
        EventHeader.check(payload);
        return ackRequested;
    }

    /**
     * Returns whether {@code payload} terminates a non-blocking stream. The buffer is not released and its reader index
     * does not change.
     */
    public static boolean isEnd(ByteBuf payload) {
        return EofPacket.matches(payload);
    }

    /**
     * Wraps {@code event} in a payload. Takes ownership of {@code event}, even on failure. The caller owns the result,
     * which shares the event's bytes.
     */
    public static ByteBuf of(ByteBufAllocator allocator, ByteBuf event) {
        ByteBuf prefix = allocator.buffer(1).writeByte(0);
        return allocator.compositeBuffer(2).addComponents(true, prefix, event);
    }

    /**
     * Returns the packet for {@code ack}, with its own sequence number. Write the packet through a
     * {@link io.shareddb.protocol.wire.PayloadEncoder}, or write its content to a channel that has no encoder. The
     * caller owns the result.
     */
    public static Packet of(ByteBufAllocator allocator, SemiSyncAck ack) {
        return new Packet(PayloadEncoder.frame(allocator, ack, new SequenceCounter()));
    }
}
