package io.shareddb.log.segment;

import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Preallocates segment files by filling them with zeros, so that syncing a record writes only the record. Thread-safe:
 * the log thread requests and takes the files, and the background executor creates them.
 */
final class SegmentPreallocator implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SegmentPreallocator.class);

    private record PreparedFile(String name, LogFile file) {}

    private final Disk disk;
    private final int segmentBytes;
    private final Executor background;
    private final AtomicInteger fileCounter = new AtomicInteger();
    private @Nullable PreparedFile readyFile;
    private boolean inProgress;
    // Set after a failed attempt. Suppresses retries until the next segment, so that records can use the free space.
    private boolean outOfSpace;
    private boolean closed;

    SegmentPreallocator(Disk disk, int segmentBytes, Executor background) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.background = background;
    }

    /** Returns the number of bytes to read from a file at a time. */
    int chunkBytes() {
        return Math.min(segmentBytes, 1 << 20);
    }

    /** Starts to preallocate a file, unless one is ready or in progress. */
    void requestPreallocation() {
        synchronized (this) {
            if (readyFile != null || inProgress || outOfSpace || closed) {
                return;
            }
            inProgress = true;
        }
        try {
            background.execute(this::preallocate);
        } catch (RejectedExecutionException e) {
            synchronized (this) {
                inProgress = false;
            }
        }
    }

    /** Returns whether a preallocated file is available for the next segment. */
    synchronized boolean isReady() {
        return readyFile != null;
    }

    private void preallocate() {
        PreparedFile created = null;
        try {
            created = create(segmentBytes);
        } catch (IOException e) {
            // Preallocation is only an optimization. The file is created again when it is needed, and a failure is
            // reported then.
            log.warn("cannot create a segment file in advance in {}: {}", disk.describe(), FailureText.of(e));
        }
        synchronized (this) {
            inProgress = false;
            outOfSpace = created == null;
            if (!closed) {
                readyFile = created;
                return;
            }
        }
        if (created != null) {
            closeQuietly(created.file());
        }
    }

    /** Creates a temporary file. Deletes it on failure, so that a partial file does not use space that records need. */
    private PreparedFile create(int size) throws IOException {
        String name = "next-" + fileCounter.incrementAndGet() + AtomicFile.TEMPORARY_SUFFIX;
        try {
            LogFile file = disk.create(name, size);
            if (size > 0) {
                syncOrClose(file);
            }
            return new PreparedFile(name, file);
        } catch (IOException e) {
            deleteQuietly(name);
            throw e;
        }
    }

    private static void syncOrClose(LogFile file) throws IOException {
        try {
            file.sync();
        } catch (IOException e) {
            closeQuietly(file);
            throw e;
        }
    }

    /**
     * Creates a segment file with the given header, and makes the file and its name durable. The caller owns the file.
     *
     * @param fill whether to preallocate the file now if none is ready and there is space. This takes about 100 ms, so
     *     use it only at startup. Otherwise the file grows with each write, which makes each sync slower.
     */
    LogFile createSegment(SegmentHeader header, boolean fill) throws IOException {
        PreparedFile prepared;
        synchronized (this) {
            prepared = readyFile;
            readyFile = null;
            outOfSpace = false;
        }
        if (prepared == null) {
            prepared = fill ? createFilled() : create(0);
        }
        LogFile file = prepared.file();
        file.write(header.encode(), 0);
        file.sync();
        disk.rename(prepared.name(), Segment.name(header.firstIndex()));
        disk.syncDirectory();
        return file;
    }

    private PreparedFile createFilled() throws IOException {
        try {
            return create(segmentBytes);
        } catch (IOException e) {
            log.warn("cannot preallocate a segment file in {}: {}", disk.describe(), FailureText.of(e));
            return create(0);
        }
    }

    @Override
    public void close() {
        PreparedFile spare;
        synchronized (this) {
            closed = true;
            spare = readyFile;
            readyFile = null;
        }
        if (spare != null) {
            closeQuietly(spare.file());
        }
    }

    private void deleteQuietly(String name) {
        try {
            disk.delete(name);
        } catch (IOException e) {
            log.debug("cannot delete an unused segment file", e); // The next start deletes the file.
        }
    }

    private static void closeQuietly(LogFile file) {
        try {
            file.close();
        } catch (IOException e) {
            log.debug("cannot close an unused segment file", e);
        }
    }
}
