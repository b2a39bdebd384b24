package io.shareddb.log;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reads committed entries in order. Calls may block on file I/O. Not thread-safe. */
public interface LogCursor extends AutoCloseable {
    /**
     * Returns the next committed entry.
     *
     * @param timeout the maximum time to wait at the end of the log; zero to return immediately
     * @return the entry, or null if the timeout elapsed or the log was closed
     * @throws LogCorruptException if a segment file is damaged
     * @throws IllegalStateException if retention has deleted the next entry
     */
    @Nullable
    LogEntry next(Duration timeout) throws InterruptedException;

    @Override
    void close();
}
