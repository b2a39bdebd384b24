package io.shareddb.protocol.wire;

import io.netty.buffer.ByteBuf;

/**
 * Reads and writes packet headers.
 *
 * <pre>int&lt;3&gt; length of the body, 0 to 2^24 - 1 | int&lt;1&gt; sequence number | body</pre>
 *
 * <p>A body of exactly 2^24 - 1 bytes means that the payload continues in the next packet, which may be empty.
 */
public final class Packets {
    /** The length of the header. */
    public static final int HEADER_BYTES = 4;

    /** The maximum length of a body. A body of this length is followed by another packet of the same payload. */
    public static final int MAX_BODY_BYTES = 0xffffff;

    private Packets() {}

    /**
     * Returns the body length from the header at the reader index of {@code packet}. The buffer is neither consumed nor
     * released.
     */
    public static int bodyLength(ByteBuf packet) {
        return packet.getUnsignedMediumLE(packet.readerIndex());
    }

    /**
     * Returns the sequence number from the header at the reader index of {@code packet}. The buffer is neither consumed
     * nor released.
     */
    public static int sequence(ByteBuf packet) {
        return packet.getUnsignedByte(packet.readerIndex() + 3);
    }

    /** Appends a header. */
    public static void writeHeader(ByteBuf out, int bodyLength, int sequence) {
        out.writeMediumLE(bodyLength).writeByte(sequence);
    }
}
