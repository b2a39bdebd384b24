package io.shareddb.engine.postgresql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import java.nio.charset.Charset;

/** Reads the fields of a message body, and reports a body that is too short as malformed. Stateless. */
public final class Fields {
    private Fields() {}

    public static byte int8(ByteBuf body) {
        return require(body, Byte.BYTES).readByte();
    }

    /** Reads an unsigned value. */
    public static int int16(ByteBuf body) {
        return require(body, Short.BYTES).readUnsignedShort();
    }

    public static int int32(ByteBuf body) {
        return require(body, Integer.BYTES).readInt();
    }

    public static long int64(ByteBuf body) {
        return require(body, Long.BYTES).readLong();
    }

    /** Reads a zero-terminated string in UTF-8. */
    public static String string(ByteBuf body) {
        return string(body, UTF_8);
    }

    /** Reads a zero-terminated string. */
    public static String string(ByteBuf body, Charset charset) {
        return stringBytes(body).toString(charset);
    }

    /** Reads a zero-terminated string, and returns a view of its bytes without the zero. */
    public static ByteBuf stringBytes(ByteBuf body) {
        int length = body.bytesBefore((byte) 0);
        if (length < 0) {
            throw new MalformedMessageException("a string has no terminating zero");
        }
        ByteBuf value = body.readSlice(length);
        body.skipBytes(1);
        return value;
    }

    /** Reads {@code length} bytes, and returns a view of them. */
    public static ByteBuf bytes(ByteBuf body, int length) {
        return require(body, length).readSlice(length);
    }

    private static ByteBuf require(ByteBuf body, int length) {
        if (length < 0 || length > body.readableBytes()) {
            throw new MalformedMessageException(
                    "field length: " + length + " (expected: 0 to " + body.readableBytes() + ")");
        }
        return body;
    }
}
