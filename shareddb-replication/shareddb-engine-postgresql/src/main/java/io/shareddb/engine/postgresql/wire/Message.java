package io.shareddb.engine.postgresql.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.DataInput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * One message after the startup packet.
 *
 * <pre>Byte1 type | Int32 length, which includes itself | body</pre>
 *
 * @param type a constant of {@link FrontendMessages} or {@link BackendMessages}
 * @param body the bytes after the length; never needs a release
 */
public record Message(byte type, ByteBuf body) {
    /** The size of the type and the length. */
    public static final int HEADER_BYTES = 5;

    /** The largest body that PostgreSQL sends or accepts. */
    public static final int MAX_BODY_BYTES = (1 << 30) - 1;

    /**
     * Consumes the next message of {@code in}. The body is a view, which is valid until {@code in} is changed or
     * released.
     *
     * @return null, without consuming anything, if the message is incomplete
     */
    public static @Nullable Message poll(ByteBuf in, int maxBodyBytes) {
        if (in.readableBytes() < HEADER_BYTES) {
            return null;
        }
        int length = peekBodyBytes(in, maxBodyBytes);
        if (in.readableBytes() - HEADER_BYTES < length) {
            return null;
        }
        return new Message(in.readByte(), in.skipBytes(Integer.BYTES).readSlice(length));
    }

    /** Reads the next message from a blocking stream into the heap. */
    public static Message read(DataInput in, int maxBodyBytes) throws IOException {
        byte type = in.readByte();
        return new Message(type, readBody(in, maxBodyBytes));
    }

    /** Returns the body size of the message whose whole header is next in {@code in}. Consumes nothing. */
    public static int peekBodyBytes(ByteBuf in, int maxBodyBytes) {
        return bodyBytes(in.getInt(in.readerIndex() + 1), maxBodyBytes);
    }

    static ByteBuf readBody(DataInput in, int maxBodyBytes) throws IOException {
        byte[] body = new byte[bodyBytes(in.readInt(), maxBodyBytes)];
        in.readFully(body);
        return Unpooled.wrappedBuffer(body);
    }

    static int bodyBytes(int length, int maxBodyBytes) {
        if (length < Integer.BYTES || length - Integer.BYTES > maxBodyBytes) {
            throw new MalformedMessageException("message length: " + Integer.toUnsignedString(length)
                    + " (expected: 4 to " + ((long) maxBodyBytes + Integer.BYTES) + ")");
        }
        return length - Integer.BYTES;
    }
}
