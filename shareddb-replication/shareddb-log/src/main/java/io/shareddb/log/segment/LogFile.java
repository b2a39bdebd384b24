package io.shareddb.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file on a {@link Disk}. Reads are thread-safe and can run concurrently with the single writer thread. */
public interface LogFile extends AutoCloseable {
    long size() throws IOException;

    /**
     * Fills {@code target} with the bytes at {@code offset}, or reads fewer if the file ends first.
     *
     * @return the number of bytes read, or -1 at the end of the file
     */
    int read(ByteBuffer target, long offset) throws IOException;

    /** Writes all of {@code source} at {@code offset}; the file grows as needed. */
    void write(ByteBuffer source, long offset) throws IOException;

    /** Truncates the file. The change is atomic with respect to a crash. */
    void truncate(long size) throws IOException;

    /** Makes the content durable ({@code fdatasync}). After an exception, the state on disk is unknown. */
    void sync() throws IOException;

    @Override
    void close() throws IOException;
}
