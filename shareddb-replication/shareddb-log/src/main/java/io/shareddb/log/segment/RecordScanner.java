package io.shareddb.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Iterates over the records of one segment file, which it reads in chunks. Not thread-safe. */
final class RecordScanner {
    /** Reads from the file that is scanned. */
    interface Source {
        int read(ByteBuffer target, long offset) throws IOException;
    }

    private final Source source;
    private ByteBuffer chunk;
    private long chunkOffset;
    private long offset;

    /** Creates a scanner that reads {@code chunkBytes} at a time, or more if a record is larger. */
    RecordScanner(Source source, long offset, int chunkBytes) {
        this.source = source;
        this.offset = offset;
        this.chunk = ByteBuffer.allocate(Math.max(chunkBytes, RecordFormat.HEADER_BYTES))
                .limit(0);
        this.chunkOffset = offset;
    }

    /** Returns the file offset of the next record. */
    long offset() {
        return offset;
    }

    void seek(long newOffset) {
        offset = newOffset;
    }

    /**
     * Returns the header at {@link #offset}, or null unless an intact record starts there and ends at or before
     * {@code end}.
     */
    RecordFormat.@Nullable Header peek(long end) throws IOException {
        if (!load(RecordFormat.HEADER_BYTES, end)) {
            return null;
        }
        RecordFormat.Header header = RecordFormat.readHeader(chunk, offsetInChunk());
        if (header == null || !load(header.totalBytes(), end)) {
            return null;
        }
        return RecordFormat.isIntact(chunk, offsetInChunk(), header) ? header : null;
    }

    /** Returns a copy of the payload of the record that {@link #peek} just returned. */
    ByteBuffer payload(RecordFormat.Header header) {
        byte[] bytes = new byte[header.length()];
        chunk.get(offsetInChunk() + RecordFormat.HEADER_BYTES, bytes);
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }

    /** Advances past the record that {@link #peek} just returned. */
    void skip(RecordFormat.Header header) {
        offset += header.totalBytes();
    }

    private int offsetInChunk() {
        return (int) (offset - chunkOffset);
    }

    /**
     * Loads the next {@code bytes} bytes into the chunk, and returns false if they are not available. Never buffers
     * data beyond {@code end}.
     */
    private boolean load(int bytes, long end) throws IOException {
        if (offset + bytes > end) {
            return false;
        }
        if (offset >= chunkOffset && offset + bytes <= chunkOffset + chunk.limit()) {
            return true;
        }
        if (chunk.capacity() < bytes) {
            chunk = ByteBuffer.allocate(bytes);
        }
        chunk.clear().limit((int) Math.min(chunk.capacity(), end - offset));
        chunkOffset = offset;
        source.read(chunk, offset);
        chunk.flip();
        return chunk.limit() >= bytes;
    }
}
