package io.shareddb.protocol.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Accumulates received bytes until they are forwarded. A mark separates the bytes that may be forwarded from those that
 * have not been parsed. The buffer owns its content. Event loop only.
 *
 * <pre>
 * start [ ready to forward ] mark [ not parsed yet ] end
 * </pre>
 */
final class PacketBuffer {
    private final ByteBufAllocator allocator;
    private @Nullable ByteBuf bytes; // Owned by this object. Its reader index is the start.
    private int mark;

    PacketBuffer(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    /** Appends {@code chunk} and takes ownership of it. */
    void append(ByteBuf chunk) {
        ByteBuf before = bytes;
        if (before == null) {
            bytes = chunk;
            mark = chunk.readerIndex();
            return;
        }
        int looked = mark - before.readerIndex();
        if (before.refCnt() > 1 || before.isReadOnly() || before.maxWritableBytes() < chunk.readableBytes()) {
            ByteBuf joined = allocator.buffer(before.readableBytes() + chunk.readableBytes());
            joined.writeBytes(before, before.readerIndex(), before.readableBytes());
            before.release();
            before = joined;
            bytes = joined;
            mark = joined.readerIndex() + looked;
        }
        try {
            before.writeBytes(chunk);
        } finally {
            chunk.release();
        }
    }

    /** Returns the number of bytes after the mark. */
    int available() {
        return bytes == null ? 0 : bytes.writerIndex() - mark;
    }

    /** Returns the unsigned byte at {@code offset} from the mark. */
    int byteAt(int offset) {
        return held().getUnsignedByte(mark + offset);
    }

    /** Returns the body length from the packet header at the mark. */
    int bodyLength() {
        return held().getUnsignedMediumLE(mark);
    }

    /** Returns the sequence number from the packet header at the mark. */
    int sequence() {
        return held().getUnsignedByte(mark + 3);
    }

    void setSequence(int sequence) {
        held().setByte(mark + 3, sequence);
    }

    /** Overwrites four bytes at {@code offset} from the mark. */
    void setInt(int offset, int value) {
        held().setIntLE(mark + offset, value);
    }

    /**
     * Returns a view of {@code length} bytes at {@code offset} from the mark. The view is valid until another method is
     * called.
     */
    ByteBuf view(int offset, int length) {
        return held().slice(mark + offset, length);
    }

    /** Moves the mark past bytes that will be forwarded. */
    void advance(int count) {
        mark += count;
    }

    /** Discards bytes after the mark. All bytes before the mark must already have been taken. */
    void skip(int count) {
        mark += count;
        held().readerIndex(mark);
        trim();
    }

    /** Removes and returns the bytes before the mark, or null if there are none. The caller owns the result. */
    @Nullable
    ByteBuf take() {
        ByteBuf held = bytes;
        if (held == null || mark == held.readerIndex()) {
            return null;
        }
        if (mark == held.writerIndex()) {
            bytes = null;
            return held;
        }
        return held.readRetainedSlice(mark - held.readerIndex());
    }

    /** Releases all buffered bytes. */
    void clear() {
        ByteBuf held = bytes;
        if (held != null) {
            bytes = null;
            held.release();
        }
    }

    private void trim() {
        ByteBuf held = bytes;
        if (held != null && !held.isReadable()) {
            clear();
        }
    }

    private ByteBuf held() {
        ByteBuf held = bytes;
        if (held == null) {
            throw new IndexOutOfBoundsException("nothing held");
        }
        return held;
    }
}
