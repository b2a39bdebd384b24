package io.shareddb.protocol.packet;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.Payload;

/**
 * The end of column definitions or rows on connections without
 * {@link io.shareddb.protocol.capability.Capability#DEPRECATE_EOF}.
 *
 * <pre>int&lt;1&gt; FE | int&lt;2&gt; warnings | int&lt;2&gt; status</pre>
 *
 * @param warnings 0 to 65535
 * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_basic_eof_packet.html">manual</a>
 */
public record EofPacket(int warnings, ServerStatus status) implements Payload {
    /**
     * The first byte of the payload. A row that starts with this byte is longer than an EOF packet, because FE
     * introduces a nine-byte length.
     */
    public static final int HEADER = 0xfe;

    /** A longer payload with this header is not an EOF packet. */
    static final int MAX_BYTES = 8;

    public EofPacket {
        if (warnings >>> 16 != 0) {
            throw new IllegalArgumentException("warnings: " + warnings + " (expected: 0 to 65535)");
        }
    }

    /**
     * Returns whether {@code payload} is an EOF packet rather than a row. The buffer is neither consumed nor released.
     */
    public static boolean matches(ByteBuf payload) {
        return payload.isReadable()
                && payload.readableBytes() <= MAX_BYTES
                && payload.getUnsignedByte(payload.readerIndex()) == HEADER;
    }

    /** Decodes {@code payload}. The caller retains ownership of the buffer. */
    public static EofPacket read(ByteBuf payload) {
        Fields.readHeader(payload, HEADER, "an EOF packet");
        return new EofPacket(Fields.readInt2(payload), new ServerStatus(Fields.readInt2(payload)));
    }

    @Override
    public void write(ByteBuf out) {
        out.writeByte(HEADER).writeShortLE(warnings).writeShortLE(status.bits());
    }
}
