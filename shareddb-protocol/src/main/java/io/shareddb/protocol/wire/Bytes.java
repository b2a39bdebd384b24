package io.shareddb.protocol.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * An immutable byte string that is compared by content. Thread-safe.
 *
 * <p>Use this class for nonces, hashes and other short binary fields; rows and events stay in {@link ByteBuf}s.
 * {@link #toString()} shows only the length, because the content may be secret.
 */
public final class Bytes {
    /** The empty byte string. */
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private final byte[] content;

    private Bytes(byte[] content) {
        this.content = content;
    }

    /** Copies {@code content}. */
    public static Bytes of(byte[] content) {
        return content.length == 0 ? EMPTY : new Bytes(content.clone());
    }

    /** Copies the readable bytes of {@code buffer}, which is neither consumed nor released. */
    public static Bytes of(ByteBuf buffer) {
        return buffer.isReadable() ? new Bytes(ByteBufUtil.getBytes(buffer)) : EMPTY;
    }

    /** Encodes {@code text} as UTF-8. */
    public static Bytes utf8(String text) {
        return new Bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Parses a hexadecimal dump without separators.
     *
     * @throws IllegalArgumentException if {@code dump} is not valid hexadecimal
     */
    public static Bytes hex(String dump) {
        return new Bytes(ByteBufUtil.decodeHexDump(dump));
    }

    public int length() {
        return content.length;
    }

    public boolean isEmpty() {
        return content.length == 0;
    }

    /**
     * Returns the unsigned byte at {@code index}.
     *
     * @throws IndexOutOfBoundsException if {@code index} is out of range
     */
    public int unsignedByteAt(int index) {
        return content[index] & 0xff;
    }

    /** Returns a copy of the bytes from {@code start}, inclusive, to {@code end}, exclusive. */
    public Bytes slice(int start, int end) {
        return new Bytes(Arrays.copyOfRange(content, start, Math.min(end, content.length)));
    }

    /** Returns these bytes followed by {@code other}. */
    public Bytes concat(Bytes other) {
        byte[] joined = Arrays.copyOf(content, content.length + other.content.length);
        System.arraycopy(other.content, 0, joined, content.length, other.content.length);
        return new Bytes(joined);
    }

    /** Returns a copy of the bytes. */
    public byte[] toByteArray() {
        return content.clone();
    }

    /** Returns a read-only view without copying. The view need not be released. */
    public ByteBuf toByteBuf() {
        return Unpooled.wrappedBuffer(content).asReadOnly();
    }

    /** Appends the bytes to {@code out}. */
    public void write(ByteBuf out) {
        out.writeBytes(content);
    }

    /** Decodes the bytes with {@code charset}. */
    public String toString(Charset charset) {
        return new String(content, charset);
    }

    /** Returns the bytes in lower-case hexadecimal. */
    public String toHex() {
        return ByteBufUtil.hexDump(content);
    }

    /** Compares the content in a time that does not depend on the position of the first difference. */
    public boolean equalsInConstantTime(Bytes other) {
        return MessageDigest.isEqual(content, other.content);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes bytes && Arrays.equals(content, bytes.content);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(content);
    }

    @Override
    public String toString() {
        return "Bytes[" + content.length + "]";
    }
}
