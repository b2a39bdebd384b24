package io.shareddb.log.history.encoding;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Writes fields in the format of {@link FieldReader} to a buffer that grows as needed. Not thread-safe. */
public final class FieldWriter {
    private ByteBuffer target;

    public FieldWriter(int expectedBytes) {
        target = ByteBuffer.allocate(expectedBytes);
    }

    public FieldWriter int1(int value) {
        ensureCapacity(1).put((byte) value);
        return this;
    }

    public FieldWriter int4(int value) {
        ensureCapacity(4).putInt(value);
        return this;
    }

    public FieldWriter int8(long value) {
        ensureCapacity(8).putLong(value);
        return this;
    }

    public FieldWriter text(String value) {
        return bytes(StandardCharsets.UTF_8.encode(value));
    }

    /** Writes a length-prefixed field without changing the position or the limit of {@code value}. */
    public FieldWriter bytes(ByteBuffer value) {
        int4(value.remaining());
        ensureCapacity(value.remaining()).put(value.duplicate());
        return this;
    }

    /** Returns the written bytes. The writer must not be used afterwards. */
    public ByteBuffer finish() {
        return target.flip();
    }

    private ByteBuffer ensureCapacity(int bytes) {
        if (target.remaining() < bytes) {
            int needed = Math.addExact(target.position(), bytes);
            ByteBuffer larger = ByteBuffer.allocate(Math.max(needed, (int) Math.min(2L * target.capacity(), 1 << 30)));
            target = larger.put(target.flip());
        }
        return target;
    }
}
