package io.shareddb.protocol.packet;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.Payload;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * An error response.
 *
 * <pre>int&lt;1&gt; FF | int&lt;2&gt; number | [ '#' | 5 characters: SQLSTATE ] | rest: message</pre>
 *
 * <p>Servers omit the SQLSTATE until they have read the login packet (1040 too many connections, 1130 host not
 * allowed).
 *
 * @param number the error number, 0 to 65535
 * @param sqlState five ASCII letters or digits
 * @param message the message, transmitted in UTF-8
 * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_basic_err_packet.html">manual</a>
 */
public record ErrPacket(int number, @Nullable String sqlState, String message) implements Payload {
    /** The first byte of the payload. */
    public static final int HEADER = 0xff;

    public ErrPacket {
        if (number >>> 16 != 0) {
            throw new IllegalArgumentException("number: " + number + " (expected: 0 to 65535)");
        }
        if (sqlState != null && sqlState.length() != 5) {
            throw new IllegalArgumentException("sqlState: " + sqlState + " (expected: 5 characters)");
        }
    }

    /** Returns whether {@code payload} starts with the error header. The buffer is neither consumed nor released. */
    public static boolean matches(ByteBuf payload) {
        return payload.isReadable() && payload.getUnsignedByte(payload.readerIndex()) == HEADER;
    }

    /** Decodes all of {@code payload}. The caller retains ownership of the buffer. */
    public static ErrPacket read(ByteBuf payload) {
        Fields.readHeader(payload, HEADER, "an error packet");
        int number = Fields.readInt2(payload);
        String sqlState = null;
        if (payload.readableBytes() >= 6 && payload.getByte(payload.readerIndex()) == '#') {
            payload.skipBytes(1);
            sqlState = payload.readSlice(5).toString(StandardCharsets.ISO_8859_1);
        }
        return new ErrPacket(number, sqlState, Fields.readRestString(payload));
    }

    @Override
    public void write(ByteBuf out) {
        out.writeByte(HEADER).writeShortLE(number);
        if (sqlState != null) {
            out.writeByte('#').writeCharSequence(sqlState, StandardCharsets.ISO_8859_1);
        }
        ByteBufUtil.writeUtf8(out, message);
    }
}
