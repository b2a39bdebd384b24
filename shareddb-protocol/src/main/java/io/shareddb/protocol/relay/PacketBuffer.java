package io.shareddb.protocol.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Accumulates received bytes until they are forwarded. A mark separates the bytes that may be forwarded from those that
 * have not been parsed. The buffer owns its content. Event loop only.
 *
 * <pre>start [ ready to forward ] mark [ not parsed yet ] end</pre>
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
        ByteBuf current = bytes;
        if (current == null) {
            bytes = chunk;
            mark = chunk.readerIndex();
            return;
        }
        int markOffset = mark - current.readerIndex();
        if (current.refCnt() > 1 || current.isReadOnly() || current.maxWritableBytes() < chunk.readableBytes()) {
            ByteBuf joined = allocator.buffer(current.readableBytes() + chunk.readableBytes());
            joined.writeBytes(current, current.readerIndex(), current.readableBytes());
            current.release();
            current = joined;
            bytes = joined;
            mark = joined.readerIndex() + markOffset;
        }
        try {
            current.writeBytes(chunk);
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
        return requireBytes().getUnsignedByte(mark + offset);
    }

    /** Returns the body length from the packet header at the mark. */
    int bodyLength() {
        return requireBytes().getUnsignedMediumLE(mark);
    }

    /** Returns the sequence number from the packet header at the mark. */
    int sequence() {
        return requireBytes().getUnsignedByte(mark + 3);
    }

    void setSequence(int sequence) {
        requireBytes().setByte(mark + 3, sequence);
    }

    /** Overwrites four bytes at {@code offset} from the mark. */
    void setInt(int offset, int value) {
        requireBytes().setIntLE(mark + offset, value);
    }

    /**
     * Returns a view of {@code length} bytes at {@code offset} from the mark. The view is valid until another method is
     * called.
     */
    ByteBuf view(int offset, int length) {
        return requireBytes().slice(mark + offset, length);
    }

    /** Moves the mark past bytes that will be forwarded. */
    void advance(int count) {
        mark += count;
    }

    /** Discards bytes after the mark. All bytes before the mark must already have been taken. */
    void skip(int count) {
        mark += count;
        requireBytes().readerIndex(mark);
        releaseIfEmpty();
    }

    /** Removes and returns the bytes before the mark, or null if there are none. The caller owns the result. */
    @Nullable
    ByteBuf take() {
        ByteBuf current = bytes;
        if (current == null || mark == current.readerIndex()) {
            return null;
        }
        if (mark == current.writerIndex()) {
            bytes = null;
            return current;
        }
        return current.readRetainedSlice(mark - current.readerIndex());
    }

    /** Returns the number of bytes before the mark. */
    int ready() {
        return bytes == null ? 0 : mark - bytes.readerIndex();
    }

    /** Removes the bytes before the mark and appends them to {@code out}, which stays the caller's. */
    void moveTo(ByteBuf out) {
        int count = ready();
        if (count > 0) {
            out.writeBytes(requireBytes(), count);
            releaseIfEmpty();
        }
    }

    /** Releases all buffered bytes. */
    void clear() {
        ByteBuf current = bytes;
        if (current != null) {
            bytes = null;
            current.release();
        }
    }

    private void releaseIfEmpty() {
        ByteBuf current = bytes;
        if (current != null && !current.isReadable()) {
            clear();
        }
    }

    private ByteBuf requireBytes() {
        ByteBuf current = bytes;
        if (current == null) {
            throw new IndexOutOfBoundsException("the buffer is empty");
        }
        return current;
    }
}
