package io.shareddb.log.io;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Writes a new file, and leaves holes in place of zeros. Not thread-safe.
 *
 * <p>Java cannot ask for the holes of the original file, so the content decides: a run of zero blocks becomes a hole if
 * it ends at a multiple of 8 KiB. The hole of a compressed database page reaches the end of that page. The free space
 * of an ordinary page ends before the block with the page's trailer, and is written, because a hole in each page would
 * fragment the file.
 */
public final class SparseFile implements Closeable {
    private static final int BLOCK_BYTES = 4 << 10;
    private static final int HOLE_END_ALIGNMENT = 8 << 10;
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(BLOCK_BYTES);

    private final RandomAccessFile file;

    /** Creates an empty file, which must not exist yet. */
    public SparseFile(Path path) throws IOException {
        this.file = new RandomAccessFile(Files.createFile(path).toFile(), "rw");
    }

    /**
     * Writes the remaining {@code bytes} to a range that was not written before, without consuming them. A hole at the
     * end does not extend the file, so the caller must also call {@link #setLength}.
     */
    public void write(long offset, ByteBuffer bytes) throws IOException {
        ByteBuffer content = bytes.slice();
        int pendingStart = 0;
        int position = Math.floorMod(-offset, BLOCK_BYTES);
        while (position < content.limit()) {
            int zerosEnd = endOfZeroBlocks(content, position);
            if (zerosEnd > position && (offset + zerosEnd) % HOLE_END_ALIGNMENT == 0) {
                writeFully(offset + pendingStart, content.slice(pendingStart, position - pendingStart));
                pendingStart = zerosEnd;
            }
            position = zerosEnd + BLOCK_BYTES;
        }
        writeFully(offset + pendingStart, content.position(pendingStart));
    }

    private static int endOfZeroBlocks(ByteBuffer content, int start) {
        int end = start;
        while (content.limit() - end >= BLOCK_BYTES
                && content.slice(end, BLOCK_BYTES).equals(ZEROS)) {
            end += BLOCK_BYTES;
        }
        return end;
    }

    private void writeFully(long offset, ByteBuffer bytes) throws IOException {
        FileChannel channel = file.getChannel();
        for (long position = offset; bytes.hasRemaining(); ) {
            position += channel.write(bytes, position);
        }
    }

    /** Sets the length of the file in bytes, without allocating disk space. */
    public void setLength(long bytes) throws IOException {
        file.setLength(bytes);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
