package io.shareddb.proxy.admin;

import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Prevents one session's rows from exhausting the heap. Only one session at a time may read large rows, and an
 * oversized row terminates its session. Confined to the session's thread.
 */
public final class RowAllowance {
    private static final int LARGE_ROW_BYTES = 256 << 10;
    private static final int MAX_ROW_MEGABYTES = 12;
    private static final int ACQUIRE_TIMEOUT_SECONDS = 25;

    private final Semaphore largeRowPermit;
    private boolean holdsPermit;

    RowAllowance(Semaphore largeRowPermit) {
        this.largeRowPermit = largeRowPermit;
    }

    /**
     * Waits until the driver may buffer {@code rowBytes}.
     *
     * @throws IOException if the driver may not; the cause is a {@link ProblemException}
     */
    public void admit(long rowBytes) throws IOException {
        if (rowBytes > MAX_ROW_MEGABYTES << 20) {
            throw toIoException(new Problem(
                    422,
                    "row-too-large",
                    "A row is too large for the management API",
                    "it has more than " + MAX_ROW_MEGABYTES + " MB",
                    "Select fewer columns or a part of the value, or use a database client."));
        }
        if (rowBytes <= LARGE_ROW_BYTES || holdsPermit) {
            return;
        }
        try {
            holdsPermit = largeRowPermit.tryAcquire(ACQUIRE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this node is stopping");
        }
        if (!holdsPermit) {
            throw toIoException(Problem.unavailable(
                    "other requests have been reading large rows for " + ACQUIRE_TIMEOUT_SECONDS + " s"));
        }
    }

    private static IOException toIoException(Problem problem) {
        return new IOException(problem.title(), new ProblemException(problem));
    }

    /** Releases the permit, if held. Must be called once, after the session has closed and no longer holds a row. */
    void release() {
        if (holdsPermit) {
            largeRowPermit.release();
        }
    }
}
