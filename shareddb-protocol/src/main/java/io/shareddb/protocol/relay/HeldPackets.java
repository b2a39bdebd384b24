package io.shareddb.protocol.relay;

import static io.shareddb.protocol.wire.Packets.HEADER_BYTES;
import static io.shareddb.protocol.wire.Packets.MAX_BODY_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the packets of one large payload, including their headers, in direct buffers of 64 KB. Not thread-safe.
 *
 * <p>The owner appends all packets, may read the payload as text, and then polls or releases the buffers.
 */
public final class HeldPackets {
    private static final int CHUNK_SHIFT = 16;
    private static final int CHUNK_BYTES = 1 << CHUNK_SHIFT;

    private final ByteBufAllocator allocator;
    private final Deque<ByteBuf> chunks = new ArrayDeque<>(); // Released by release() or by the caller of poll().
    private int wireBytes;

    /** Creates an empty instance that takes its buffers from {@code allocator}. */
    public HeldPackets(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    /** Returns the number of bytes that were appended, headers included. */
    public int wireBytes() {
        return wireBytes;
    }

    /** Copies the readable part of {@code bytes}. The caller retains ownership of the buffer. */
    public void append(ByteBuf bytes) {
        wireBytes = Math.addExact(wireBytes, bytes.readableBytes());
        while (bytes.isReadable()) {
            if (chunks.isEmpty() || !chunks.getLast().isWritable()) {
                chunks.add(allocator.directBuffer(CHUNK_BYTES, CHUNK_BYTES));
            }
            ByteBuf last = chunks.getLast();
            last.writeBytes(bytes, Math.min(bytes.readableBytes(), last.writableBytes()));
        }
    }

    /**
     * Returns a view of the complete payload, with one character for each byte. One thread at a time may use the view
     * until the owner calls {@link #poll} or {@link #release}.
     *
     * @param offset the payload offset of the first character
     */
    public Text text(int offset) {
        int packets = wireBytes / (HEADER_BYTES + MAX_BODY_BYTES) + 1;
        ByteBuffer[] buffers = chunks.stream().map(ByteBuf::nioBuffer).toArray(ByteBuffer[]::new);
        return new Text(buffers, offset, wireBytes - packets * HEADER_BYTES - offset);
    }

    /** Returns whether no buffer is left. */
    public boolean isEmpty() {
        return chunks.isEmpty();
    }

    /** Removes the first buffer, which the caller then owns; returns null if none is left. */
    public @Nullable ByteBuf poll() {
        return chunks.poll();
    }

    /** Releases the buffers that are left. Idempotent. */
    public void release() {
        chunks.forEach(ByteBuf::release);
        chunks.clear();
    }

    /** A view of the payload. It reads through a small copy, because checks scan each character. Not thread-safe. */
    public static final class Text implements CharSequence {
        private static final int WINDOW_BYTES = 512;

        private final ByteBuffer[] buffers;
        private final int offset;
        private final int length;
        private final byte[] window;
        private int windowStart;
        private int windowEnd;

        Text(ByteBuffer[] buffers, int offset, int length) {
            this.buffers = buffers;
            this.offset = offset;
            this.length = length;
            this.window = new byte[Math.min(length, WINDOW_BYTES)];
        }

        @Override
        public int length() {
            return length;
        }

        @Override
        public char charAt(int index) {
            if (index < windowStart || index >= windowEnd) {
                moveWindow(index);
            }
            return (char) (window[index - windowStart] & 0xff);
        }

        /** Replaces one byte of the payload with {@code value}, from 0 to 255. Other views may show the old byte. */
        public void setCharAt(int index, char value) {
            int wireIndex = wireIndex(offset + Objects.checkIndex(index, length));
            buffers[wireIndex >> CHUNK_SHIFT].put(wireIndex & (CHUNK_BYTES - 1), (byte) value);
            windowEnd = windowStart;
        }

        private static int wireIndex(int payloadIndex) {
            return payloadIndex + (payloadIndex / MAX_BODY_BYTES + 1) * HEADER_BYTES;
        }

        private void moveWindow(int index) {
            int payloadIndex = offset + Objects.checkIndex(index, length);
            int wireIndex = wireIndex(payloadIndex);
            int inChunk = wireIndex & (CHUNK_BYTES - 1);
            int contiguous = Math.min(CHUNK_BYTES - inChunk, MAX_BODY_BYTES - payloadIndex % MAX_BODY_BYTES);
            int bytes = Math.min(contiguous, Math.min(window.length, length - index));
            buffers[wireIndex >> CHUNK_SHIFT].get(inChunk, window, 0, bytes);
            windowStart = index;
            windowEnd = index + bytes;
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            Objects.checkFromToIndex(start, end, length);
            return new Text(buffers, offset + start, end - start);
        }

        @Override
        public String toString() {
            return new StringBuilder(length).append(this, 0, length).toString();
        }
    }
}
