package io.shareddb.api.peer;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * An input stream that closes itself when a read exceeds a timeout. Only one thread may read, but any thread may close
 * the stream.
 */
final class StallGuard extends FilterInputStream {
    private static final long NOT_READING = Long.MAX_VALUE;

    private final long limitNanos;
    private final ScheduledFuture<?> check;
    private volatile long readingSinceNanos = NOT_READING;
    private volatile boolean stalled;

    /**
     * Wraps a stream and starts the timeout check.
     *
     * @param in the underlying stream, which is closed together with this one
     * @param limit the maximum duration of one read
     */
    StallGuard(InputStream in, Duration limit, ScheduledExecutorService timer) {
        super(in);
        limitNanos = limit.toNanos();
        long period = Math.max(1, limit.toMillis() / 4);
        check = timer.scheduleWithFixedDelay(this::check, period, period, TimeUnit.MILLISECONDS);
    }

    private void check() {
        long since = readingSinceNanos;
        if (since != NOT_READING && System.nanoTime() - since > limitNanos) {
            stalled = true;
            try {
                close();
            } catch (IOException e) {
                stalled = true; // The read fails even if the stream cannot be closed.
            }
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        readingSinceNanos = System.nanoTime();
        try {
            int count = in.read(bytes, offset, length);
            if (stalled) {
                throw new IOException("no data received");
            }
            return count;
        } catch (IOException e) {
            throw stalled ? new IOException("no data received for " + limitNanos / 1_000_000 + "ms", e) : e;
        } finally {
            readingSinceNanos = NOT_READING;
        }
    }

    @Override
    public void close() throws IOException {
        check.cancel(false);
        super.close();
    }
}
