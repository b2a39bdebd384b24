package io.shareddb.log.archive.encoding;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.shareddb.log.LogCorruptException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * zstd at its fastest level, for what large transactions write into the log. Row events shrink to a third or less, and
 * with them the work of encryption, checksums, network and disks on all nodes. Native code, so it is as fast at the
 * first transaction as later. Stateless.
 */
public final class EventCompression {
    private static final int LEVEL = 1;

    private EventCompression() {}

    /**
     * Loads the native code: without it this node could not read the log.
     *
     * @throws IllegalStateException if this machine does not let it, with what to do
     */
    public static void load() {
        try {
            long unused = Zstd.compressBound(1);
        } catch (LinkageError e) {
            throw new IllegalStateException(
                    "cannot load the native zstd library, which the Raft log needs: " + e.getMessage()
                            + " (expected: a temporary directory that is not mounted noexec; choose another one"
                            + " with -DZstdTempFolder=DIR)",
                    e);
        }
    }

    /** A compressed copy; empty if it would not be shorter. {@code events} stays as it is. */
    public static Optional<ByteBuffer> compress(ByteBuffer events) {
        int length = events.remaining();
        ByteBuffer source = onHeap(events);
        // From a pool: as much as the events again would be thrown away for each fragment.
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
     * The events that {@link #compress} got; {@code compressed} stays as it is.
     *
     * @throws LogCorruptException if they are not {@code length} bytes
     */
    public static ByteBuffer decompress(ByteBuffer compressed, int length) {
        byte[] target = new byte[length];
        ByteBuffer source = onHeap(compressed);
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

    /** The same bytes in an array that can be reached; those of a read-only buffer cannot. */
    private static ByteBuffer onHeap(ByteBuffer bytes) {
        return bytes.hasArray()
                ? bytes
                : ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
    }
}
