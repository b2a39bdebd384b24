package io.shareddb.engine.mysql.capture;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Accumulates the bytes of one fragment. Not thread-safe. */
final class FragmentBuffer {
    private static final int INITIAL_BYTES = 4 << 10;

    /** The minimum size at which {@link #take} returns the array itself instead of a copy. */
    private static final int LARGE_BYTES = 64 << 10;

    private byte[] content = new byte[INITIAL_BYTES];
    private int size;

    /**
     * The size of the last array that was handed to the caller. The next fragment of the same transaction is likely to
     * be as large.
     */
    private int expectedBytes = INITIAL_BYTES;

    /**
     * Moves bytes from {@code source} until it is empty or this buffer holds {@code maxBytes}. The caller keeps
     * ownership of {@code source}.
     */
    void append(ByteBuf source, int maxBytes) {
        int length = Math.min(source.readableBytes(), maxBytes - size);
        if (size + length > content.length) {
            int newCapacity = Math.min(Math.max(2 * content.length, expectedBytes), maxBytes);
            content = Arrays.copyOf(content, Math.max(size + length, newCapacity));
        }
        source.readBytes(content, size, length);
        size += length;
    }

    int size() {
        return size;
    }

    /** Returns a view of the accumulated bytes, which remain in this buffer. */
    ByteBuffer view() {
        return ByteBuffer.wrap(content, 0, size);
    }

    /** Empties the buffer but keeps its capacity, because the next fragment is likely to be as large. */
    void reset() {
        size = 0;
    }

    /** Returns the accumulated bytes and empties the buffer. */
    ByteBuffer take() {
        ByteBuffer taken;
        if (size < LARGE_BYTES) {
            taken = ByteBuffer.wrap(Arrays.copyOf(content, size));
        } else {
            taken = ByteBuffer.wrap(content, 0, size);
            expectedBytes = content.length;
            content = new byte[0];
        }
        size = 0;
        return taken;
    }

    /** Empties the buffer and releases the capacity that a large transaction needed. */
    void clear() {
        size = 0;
        expectedBytes = INITIAL_BYTES;
        if (content.length > LARGE_BYTES) {
            content = new byte[INITIAL_BYTES];
        }
    }
}
