package io.shareddb.log.history.encoding;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.shareddb.log.LogCorruptException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Compresses the events of large transactions for the log, with zstd at its fastest level. Stateless.
 *
 * <p>Row events shrink to a third of their size or less, which reduces the work of encryption, checksums, the network
 * and the disks on all nodes. The library is native code, so it needs no warm-up.
 */
public final class EventCompression {
    private static final int LEVEL = 1;

    private EventCompression() {}

    /**
     * Loads the native library, without which this node cannot read the log.
     *
     * @throws IllegalStateException if the library cannot be loaded; the message includes a remedy
     */
    public static void load() {
        try {
            var _ = Zstd.compressBound(1);
        } catch (LinkageError e) {
            throw new IllegalStateException(
                    "cannot load the native zstd library, which the Raft log needs: " + e.getMessage()
                            + " (expected: a temporary directory that is not mounted noexec; choose another one"
                            + " with -DZstdTempFolder=DIR)",
                    e);
        }
    }

    /** Returns a compressed copy, or empty if the copy would not be shorter. Does not modify {@code events}. */
    public static Optional<ByteBuffer> compress(ByteBuffer events) {
        int length = events.remaining();
        ByteBuffer source = withAccessibleArray(events);
        // Use a pooled buffer. Otherwise, each fragment would produce garbage of the same size as its events.
        ByteBuf target = PooledByteBufAllocator.DEFAULT.heapBuffer((int) Zstd.compressBound(length));
        try {
            int count = (int) Zstd.compressByteArray(
                    target.array(),
                    target.arrayOffset(),
                    target.capacity(),
                    source.array(),
                    source.arrayOffset() + source.position(),
                    length,
                    LEVEL);
            if (count >= length) {
                return Optional.empty();
            }
            byte[] compressed = new byte[count];
            target.getBytes(0, compressed);
            return Optional.of(ByteBuffer.wrap(compressed));
        } finally {
            target.release();
        }
    }

    /**
     * Decompresses the result of {@link #compress}. Does not modify {@code compressed}.
     *
     * @throws LogCorruptException if the data is corrupt or does not decompress to {@code length} bytes
     */
    public static ByteBuffer decompress(ByteBuffer compressed, int length) {
        byte[] target = new byte[length];
        ByteBuffer source = withAccessibleArray(compressed);
        try {
            long count = Zstd.decompressByteArray(
                    target, 0, length, source.array(), source.arrayOffset() + source.position(), source.remaining());
            if (count == length) {
                return ByteBuffer.wrap(target);
            }
            throw new LogCorruptException("compressed events have " + count + " bytes (expected: " + length + ")");
        } catch (ZstdException e) {
            throw new LogCorruptException("cannot decompress events of " + length + " bytes: " + e.getMessage());
        }
    }

    /**
     * Returns the bytes in a buffer with an accessible array. A buffer without one, such as a read-only buffer, is
     * copied.
     */
    private static ByteBuffer withAccessibleArray(ByteBuffer bytes) {
        return bytes.hasArray()
                ? bytes
                : ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
    }
}
