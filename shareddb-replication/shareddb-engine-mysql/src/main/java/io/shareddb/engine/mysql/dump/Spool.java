package io.shareddb.engine.mysql.dump;

import io.shareddb.log.io.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A buffer that spills to a temporary file when it exceeds one megabyte. Not thread-safe. */
public final class Spool extends OutputStream {
    private static final int MAX_MEMORY_BYTES = 1 << 20;

    private final Path directory;
    private byte[] tail = new byte[1024];
    private int tailBytes;
    private @Nullable RandomAccessFile file; // Holds the bytes that precede the tail.
    private long fileBytes;

    /** Creates an empty spool that overflows into a temporary file in {@code directory}. The caller closes it. */
    public Spool(Path directory) {
        this.directory = directory;
    }

    public long size() {
        return fileBytes + tailBytes;
    }

    public void clear() {
        fileBytes = 0;
        tailBytes = 0;
    }

    /** Appends {@code text} as UTF-8. */
    public void write(String text) throws IOException {
        write(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void write(int octet) throws IOException {
        if (tailBytes == tail.length) {
            growOrSpill();
        }
        tail[tailBytes++] = (byte) octet;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int copied = 0; copied < length; ) {
            if (tailBytes == tail.length) {
                growOrSpill();
            }
            int count = Math.min(length - copied, tail.length - tailBytes);
            System.arraycopy(bytes, offset + copied, tail, tailBytes, count);
            tailBytes += count;
            copied += count;
        }
    }

    private void growOrSpill() throws IOException {
        if (tail.length < MAX_MEMORY_BYTES) {
            tail = Arrays.copyOf(tail, tail.length * 2);
            return;
        }
        if (file == null) {
            Path path = Files.createTempFile(directory, "spool", "");
            file = new RandomAccessFile(path.toFile(), "rw");
            Files.delete(path); // Unlinked at once, so that a crash does not leave the file behind.
        }
        file.seek(fileBytes);
        file.write(tail, 0, tailBytes);
        fileBytes += tailBytes;
        tailBytes = 0;
    }

    public void writeTo(OutputStream out) throws IOException {
        if (fileBytes == 0) {
            out.write(tail, 0, tailBytes);
        } else {
            read(0).transferTo(out);
        }
    }

    /** Returns the first {@code maxBytes} bytes, decoded as UTF-8. */
    public String head(int maxBytes) throws IOException {
        return new String(read(0).readNBytes(maxBytes), StandardCharsets.UTF_8);
    }

    boolean contentEquals(Spool other) throws IOException {
        boolean same =
                fileBytes == other.fileBytes && Arrays.equals(tail, 0, tailBytes, other.tail, 0, other.tailBytes);
        for (long position = 0; same && position < fileBytes; position += MAX_MEMORY_BYTES) {
            same = Arrays.equals(
                    read(position).readNBytes(MAX_MEMORY_BYTES),
                    other.read(position).readNBytes(MAX_MEMORY_BYTES));
        }
        return same;
    }

    /**
     * Returns a stream of the content from {@code offset}. The stream is valid until the next modification and does not
     * need to be closed.
     */
    public InputStream read(long offset) {
        return new BulkInputStream() {
            private long readOffset = offset;

            @Override
            protected int readBulk(byte[] buffer, int from, int length) throws IOException {
                if (readOffset >= size()) {
                    return -1;
                }
                int count = (int) Math.min(length, (readOffset < fileBytes ? fileBytes : size()) - readOffset);
                if (file != null && readOffset < fileBytes) {
                    file.seek(readOffset);
                    file.readFully(buffer, from, count);
                } else {
                    System.arraycopy(tail, (int) (readOffset - fileBytes), buffer, from, count);
                }
                readOffset += count;
                return count;
            }
        };
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
