package io.shareddb.protocol.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Reads and writes the field types of the protocol. Integers are unsigned and little endian.
 *
 * <p>Each {@code read} method advances the reader index past its field, and throws {@link MalformedPacketException} if
 * the field extends beyond the payload. The caller retains ownership of the buffer.
 *
 * <pre>
 * length-encoded integer   0 to 250: one byte | FC int&lt;2&gt; | FD int&lt;3&gt; | FE int&lt;8&gt;
 *                          FB means NULL in rows; FF is invalid
 * length-encoded string    length-encoded integer, then that many bytes
 * terminated string        bytes up to a zero byte
 * rest                     bytes up to the end of the payload
 * </pre>
 *
 * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_basic_dt_integers.html">manual</a>
 */
public final class Fields {
    /** Marks a NULL value in a row. At the start of a result, the same byte marks a request for a local file. */
    public static final int NULL = 0xfb;

    private Fields() {}

    /**
     * Reads the byte that identifies the type of a payload, and checks that it equals {@code expected}.
     *
     * @param type the expected type for the error message, such as "an EOF packet"
     */
    public static void readHeader(ByteBuf payload, int expected, String type) {
        int header = readInt1(payload);
        if (header != expected) {
            throw new MalformedPacketException("not " + type + ": starts with 0x" + Integer.toHexString(header));
        }
    }

    public static int readInt1(ByteBuf payload) {
        require(payload, 1);
        return payload.readUnsignedByte();
    }

    public static int readInt2(ByteBuf payload) {
        require(payload, 2);
        return payload.readUnsignedShortLE();
    }

    public static int readInt3(ByteBuf payload) {
        require(payload, 3);
        return payload.readUnsignedMediumLE();
    }

    public static long readInt4(ByteBuf payload) {
        require(payload, 4);
        return payload.readUnsignedIntLE();
    }

    /** Reads an unsigned 64-bit integer. Compare the result with {@link Long#compareUnsigned}. */
    public static long readInt8(ByteBuf payload) {
        require(payload, 8);
        return payload.readLongLE();
    }

    /**
     * Reads a length-encoded integer of up to 64 bits. Compare the result with {@link Long#compareUnsigned}. The NULL
     * marker (FB) is rejected, so check {@link #isNull} first.
     */
    public static long readLengthEncodedInt(ByteBuf payload) {
        int first = readInt1(payload);
        if (first < NULL) {
            return first;
        }
        return switch (first) {
            case 0xfc -> readInt2(payload);
            case 0xfd -> readInt3(payload);
            case 0xfe -> readInt8(payload);
            default ->
                throw new MalformedPacketException("length-encoded integer starts with 0x" + Integer.toHexString(first)
                        + " (expected: 0 to 0xfa, 0xfc to 0xfe)");
        };
    }

    /** Returns whether the next byte of a row is the NULL marker, without consuming it. */
    public static boolean isNull(ByteBuf payload) {
        require(payload, 1);
        return payload.getUnsignedByte(payload.readerIndex()) == NULL;
    }

    /** Reads the length of a field and checks that the payload contains that many more bytes. */
    public static int readLength(ByteBuf payload) {
        long length = readLengthEncodedInt(payload);
        if (length < 0 || length > payload.readableBytes()) {
            throw new MalformedPacketException("field of " + Long.toUnsignedString(length) + " bytes, but "
                    + payload.readableBytes() + " are left in the payload");
        }
        return (int) length;
    }

    /** Reads a length-encoded string as a view that is valid as long as {@code payload} is. */
    public static ByteBuf readLengthEncodedSlice(ByteBuf payload) {
        return payload.readSlice(readLength(payload));
    }

    public static Bytes readLengthEncodedBytes(ByteBuf payload) {
        return Bytes.of(readLengthEncodedSlice(payload));
    }

    public static String readLengthEncodedString(ByteBuf payload, Charset charset) {
        return readLengthEncodedSlice(payload).toString(charset);
    }

    /** Reads a length-encoded string in UTF-8, the encoding of names and messages. */
    public static String readLengthEncodedString(ByteBuf payload) {
        return readLengthEncodedString(payload, StandardCharsets.UTF_8);
    }

    /** Reads a terminated string as a view without the zero byte. The view is valid as long as {@code payload} is. */
    public static ByteBuf readTerminatedSlice(ByteBuf payload) {
        int length = payload.bytesBefore((byte) 0);
        if (length < 0) {
            throw new MalformedPacketException("terminated string without a zero byte");
        }
        ByteBuf slice = payload.readSlice(length);
        payload.skipBytes(1);
        return slice;
    }

    /** Reads a terminated string in UTF-8. */
    public static String readTerminatedString(ByteBuf payload) {
        return readTerminatedString(payload, StandardCharsets.UTF_8);
    }

    public static String readTerminatedString(ByteBuf payload, Charset charset) {
        return readTerminatedSlice(payload).toString(charset);
    }

    /** Reads {@code length} bytes as a view that is valid as long as {@code payload} is. */
    public static ByteBuf readSlice(ByteBuf payload, long length) {
        require(payload, length);
        return payload.readSlice((int) length);
    }

    public static Bytes readBytes(ByteBuf payload, long length) {
        return Bytes.of(readSlice(payload, length));
    }

    /** Reads the rest of the payload. */
    public static Bytes readRest(ByteBuf payload) {
        return Bytes.of(payload.readSlice(payload.readableBytes()));
    }

    /** Reads the rest of the payload as UTF-8. */
    public static String readRestString(ByteBuf payload) {
        return payload.readSlice(payload.readableBytes()).toString(StandardCharsets.UTF_8);
    }

    public static void skip(ByteBuf payload, long length) {
        require(payload, length);
        payload.skipBytes((int) length);
    }

    /**
     * Checks that {@code length} more bytes are readable. A negative length is treated as an unsigned value of at least
     * 2^63.
     *
     * @throws MalformedPacketException if the payload is too short
     */
    public static void require(ByteBuf payload, long length) {
        if (length < 0 || length > payload.readableBytes()) {
            throw new MalformedPacketException("payload ends early: " + Long.toUnsignedString(length)
                    + " bytes needed, " + payload.readableBytes() + " left");
        }
    }

    public static void writeLengthEncodedInt(ByteBuf out, long value) {
        if (Long.compareUnsigned(value, 251) < 0) {
            out.writeByte((int) value);
        } else if (Long.compareUnsigned(value, 0xffff) <= 0) {
            out.writeByte(0xfc).writeShortLE((int) value);
        } else if (Long.compareUnsigned(value, 0xffffff) <= 0) {
            out.writeByte(0xfd).writeMediumLE((int) value);
        } else {
            out.writeByte(0xfe).writeLongLE(value);
        }
    }

    public static void writeLengthEncodedBytes(ByteBuf out, Bytes value) {
        writeLengthEncodedInt(out, value.length());
        value.write(out);
    }

    /**
     * Writes the readable bytes of {@code value} with a length prefix. {@code value} is neither consumed nor released.
     */
    public static void writeLengthEncodedBytes(ByteBuf out, ByteBuf value) {
        writeLengthEncodedInt(out, value.readableBytes());
        out.writeBytes(value, value.readerIndex(), value.readableBytes());
    }

    /** Begins a length-encoded string of unknown length, and returns the index for {@link #endLengthEncoded}. */
    public static int beginLengthEncoded(ByteBuf out) {
        return out.writeByte(0).writerIndex();
    }

    /** Ends the string that consists of all bytes from {@code start} on, by filling in its length. */
    public static void endLengthEncoded(ByteBuf out, int start) {
        int length = out.writerIndex() - start;
        if (length < NULL) {
            out.setByte(start - 1, length);
        } else {
            byte[] content = ByteBufUtil.getBytes(out, start, length);
            writeLengthEncodedInt(out.writerIndex(start - 1), length);
            out.writeBytes(content);
        }
    }

    /** Writes a length-encoded string in UTF-8. */
    public static void writeLengthEncodedString(ByteBuf out, String value) {
        writeLengthEncodedInt(out, ByteBufUtil.utf8Bytes(value));
        ByteBufUtil.writeUtf8(out, value);
    }

    /**
     * Writes a terminated string in UTF-8.
     *
     * @throws IllegalArgumentException if {@code value} contains a zero character, which would terminate it early
     */
    public static void writeTerminatedString(ByteBuf out, String value) {
        writeTerminatedString(out, value, StandardCharsets.UTF_8);
    }

    /**
     * Writes a terminated string in {@code charset}.
     *
     * @throws IllegalArgumentException if {@code value} contains a zero character, which would terminate it early
     */
    public static void writeTerminatedString(ByteBuf out, String value, Charset charset) {
        if (value.indexOf(0) >= 0) {
            throw new IllegalArgumentException("value: contains a zero character at index " + value.indexOf(0));
        }
        out.writeCharSequence(value, charset);
        out.writeByte(0);
    }
}
