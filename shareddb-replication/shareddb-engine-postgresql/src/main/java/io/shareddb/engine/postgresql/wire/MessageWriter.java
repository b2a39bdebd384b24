package io.shareddb.engine.postgresql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import java.nio.charset.Charset;

/** Appends one message to a buffer, which stays the caller's. {@link #end} fills in the length. Not thread-safe. */
public final class MessageWriter {
    private final ByteBuf out;
    private final int lengthIndex;

    private MessageWriter(ByteBuf out) {
        this.out = out;
        this.lengthIndex = out.writerIndex();
        out.writeInt(0);
    }

    /** Starts a message with a type from {@link FrontendMessages} or {@link BackendMessages}. */
    public static MessageWriter begin(ByteBuf out, byte type) {
        return new MessageWriter(out.writeByte(type));
    }

    /** Starts a {@link StartupPacket}, which has no type byte. */
    static MessageWriter beginUntyped(ByteBuf out) {
        return new MessageWriter(out);
    }

    public MessageWriter int8(int value) {
        out.writeByte(value);
        return this;
    }

    public MessageWriter int16(int value) {
        out.writeShort(value);
        return this;
    }

    public MessageWriter int32(int value) {
        out.writeInt(value);
        return this;
    }

    public MessageWriter int64(long value) {
        out.writeLong(value);
        return this;
    }

    /** Appends a zero-terminated string in UTF-8. */
    public MessageWriter string(String value) {
        return string(value, UTF_8);
    }

    /**
     * Appends a zero-terminated string.
     *
     * @throws IllegalArgumentException if {@code value} contains a zero
     */
    public MessageWriter string(String value, Charset charset) {
        if (value.indexOf(0) >= 0) {
            throw new IllegalArgumentException("a string of the protocol cannot contain a zero byte");
        }
        out.writeCharSequence(value, charset);
        return int8(0);
    }

    public MessageWriter bytes(byte[] value) {
        out.writeBytes(value);
        return this;
    }

    /** Appends the readable bytes of {@code value}, which stays the caller's and is not consumed. */
    public MessageWriter bytes(ByteBuf value) {
        out.writeBytes(value, value.readerIndex(), value.readableBytes());
        return this;
    }

    /** Completes the message, and returns the buffer. */
    public ByteBuf end() {
        return out.setInt(lengthIndex, out.writerIndex() - lengthIndex);
    }
}
