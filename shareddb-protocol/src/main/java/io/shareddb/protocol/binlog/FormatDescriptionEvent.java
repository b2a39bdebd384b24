package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.nio.charset.StandardCharsets;

/**
 * The {@link EventType#FORMAT_DESCRIPTION} event. It is the first event of a file, and follows the {@link RotateEvent}
 * in a stream. It always ends in four bytes for a CRC, even if the algorithm is {@link Checksum#NONE}.
 *
 * <pre>
 * int&lt;2&gt; 4 | 50 bytes: server version, then zeros | int&lt;4&gt; creation time | int&lt;1&gt; 19
 * length of the fixed part of each event type, one byte each | int&lt;1&gt; checksum algorithm | int&lt;4&gt; CRC
 * </pre>
 *
 * @param created seconds since the Unix epoch; a non-zero value makes a replica drop its temporary tables
 * @param fixedPartLengths one byte per event type, starting at type 1
 * @param checksum the checksum algorithm of the following events
 */
public record FormatDescriptionEvent(String serverVersion, long created, Bytes fixedPartLengths, Checksum checksum) {
    private static final int BINLOG_VERSION = 4;
    private static final int VERSION_BYTES = 50;
    private static final int CREATED_OFFSET = EventHeader.BYTES + 2 + VERSION_BYTES;

    /** Parses {@code event}. The buffer is not released and its reader index does not change. */
    public static FormatDescriptionEvent read(ByteBuf event) {
        ByteBuf body = EventHeader.body(event, Checksum.CRC32); // This event always has room for a CRC.
        int version = Fields.readInt2(body);
        if (version != BINLOG_VERSION) {
            throw new MalformedPacketException("binlog version " + version + " (expected: " + BINLOG_VERSION + ")");
        }
        ByteBuf padded = Fields.readSlice(body, VERSION_BYTES);
        int end = padded.bytesBefore((byte) 0);
        String serverVersion = padded.readSlice(end < 0 ? VERSION_BYTES : end).toString(StandardCharsets.UTF_8);
        long created = Fields.readInt4(body);
        int headerBytes = Fields.readInt1(body);
        if (headerBytes != EventHeader.BYTES) {
            throw new MalformedPacketException(
                    "binlog event headers of " + headerBytes + " bytes (expected: " + EventHeader.BYTES + ")");
        }
        Fields.require(body, 1);
        Bytes lengths = Fields.readBytes(body, body.readableBytes() - 1L);
        return new FormatDescriptionEvent(serverVersion, created, lengths, Checksum.of(Fields.readInt1(body)));
    }

    /**
     * Prepares an engine's event for the start of another stream: clears its position and creation time, and recomputes
     * the CRC. The caller keeps ownership of the buffer, which must not be shared.
     */
    public static void detach(ByteBuf event) {
        EventHeader.check(event);
        Fields.require(event, CREATED_OFFSET + 4L + 1 + 4);
        EventHeader.setNextPosition(event, 0);
        event.setIntLE(event.readerIndex() + CREATED_OFFSET, 0);
        Checksum.CRC32.recompute(event);
    }
}
