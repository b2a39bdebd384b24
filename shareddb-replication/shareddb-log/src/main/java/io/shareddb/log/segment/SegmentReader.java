package io.shareddb.log.segment;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.io.FailureText;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/** Reads records in order, concurrently with the writer. Not thread-safe. */
public final class SegmentReader {
    private static final int CHUNK_BYTES = 256 << 10;

    private final SegmentLog log;
    private final int chunkBytes;
    private long nextIndex;
    private @Nullable Segment segment;
    private @Nullable RecordScanner scanner;

    SegmentReader(SegmentLog log, long fromIndex) {
        this.log = log;
        this.nextIndex = fromIndex;
        this.chunkBytes = Math.min(CHUNK_BYTES, log.segmentBytes());
    }

    /** Returns the index of the record that {@link #next} will return. */
    public long nextIndex() {
        return nextIndex;
    }

    /**
     * Returns the next record, or null if it has not been written yet.
     *
     * @throws IllegalStateException if the record was deleted
     * @throws LogCorruptException if the record's file is corrupt
     */
    public @Nullable LogRecord next() throws IOException {
        if (nextIndex > log.writtenIndex()) {
            return null;
        }
        try {
            return readNext();
        } catch (ClosedChannelException e) {
            throw e; // The log is closed.
        } catch (IOException e) {
            Segment current = log.segmentOf(nextIndex);
            if (current == null) {
                throw deletedException(e); // The segment was deleted during the read.
            }
            if (!(e instanceof NoSuchFileException || e instanceof EOFException)) {
                throw e; // An error such as "too many open files" does not indicate corruption.
            }
            throw new LogCorruptException(
                    "cannot read entry " + nextIndex + " in " + log.describe(current) + ": " + FailureText.of(e), e);
        }
    }

    private LogRecord readNext() throws IOException {
        Segment current = log.segmentOf(nextIndex);
        if (current == null) {
            throw deletedException(null);
        }
        RecordScanner currentScanner = scanner;
        if (currentScanner == null || current != segment) {
            currentScanner = new RecordScanner(
                    (target, offset) -> log.handles().read(current.name, target, offset),
                    log.sparseIndex(current).floorOffset(nextIndex),
                    chunkBytes);
            scanner = currentScanner;
            segment = current;
        }
        while (true) {
            RecordFormat.Header header = currentScanner.peek(current.writtenEnd);
            if (header == null || header.index() > nextIndex) {
                throw new LogCorruptException(
                        "cannot read entry " + nextIndex + " at offset " + currentScanner.offset() + " of "
                                + log.describe(current) + ": "
                                + (header == null
                                        ? "no intact record at that offset"
                                        : "found entry " + header.index() + " instead"));
            }
            if (header.index() == nextIndex) {
                LogRecord entry =
                        new LogRecord(header.index(), header.term(), header.kind(), currentScanner.payload(header));
                currentScanner.skip(header);
                nextIndex++;
                return entry;
            }
            currentScanner.skip(header);
        }
    }

    private IllegalStateException deletedException(@Nullable Throwable cause) {
        return new IllegalStateException(
                "entry " + nextIndex + " was deleted; the Raft log starts at " + log.firstIndex(), cause);
    }
}
