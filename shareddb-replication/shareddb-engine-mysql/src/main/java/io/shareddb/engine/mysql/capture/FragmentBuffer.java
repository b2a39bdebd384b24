package io.shareddb.engine.mysql.capture;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Collects the bytes of one fragment. One thread. */
final class FragmentBuffer {
    private static final int INITIAL_BYTES = 4 << 10;

    /** What is as large as this is handed out as it is, not copied. */
    private static final int LARGE_BYTES = 64 << 10;

    private byte[] content = new byte[INITIAL_BYTES];
    private int size;

    /** Of the last array that was handed out: the next fragment of the same transaction is likely to be as large. */
    private int expectedBytes = INITIAL_BYTES;

    /** Moves bytes here, at most so many that {@code maxBytes} are in it; {@code source} stays the caller's. */
    void append(ByteBuf source, int maxBytes) {
        int length = Math.min(source.readableBytes(), maxBytes - size);
        if (size + length > content.length) {
            int larger = Math.min(Math.max(2 * content.length, expectedBytes), maxBytes);
            content = Arrays.copyOf(content, Math.max(size + length, larger));
        }
        source.readBytes(content, size, length);
        size += length;
    }

    int size() {
        return size;
    }

    /** What was collected, still here. */
    ByteBuffer view() {
        return ByteBuffer.wrap(content, 0, size);
    }

    /** Begins again; the next fragment is likely to be as large. */
    void reset() {
        size = 0;
    }

    /** What was collected; this buffer is empty afterwards. */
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

    /** Forgets everything, also that the last transaction was large. */
    void clear() {
        size = 0;
        expectedBytes = INITIAL_BYTES;
        if (content.length > LARGE_BYTES) {
            content = new byte[INITIAL_BYTES];
        }
    }
}
