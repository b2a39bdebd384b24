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
final class ReadTimeoutInputStream extends FilterInputStream {
    private static final long NOT_READING = Long.MAX_VALUE;

    private final long timeoutNanos;
    private final ScheduledFuture<?> check;
    private volatile long readStartNanos = NOT_READING;
    private volatile boolean stalled;

    /**
     * Wraps a stream and starts the timeout check.
     *
     * @param in the underlying stream, which is closed together with this one
     * @param timeout the maximum duration of one read
     */
    ReadTimeoutInputStream(InputStream in, Duration timeout, ScheduledExecutorService timer) {
        super(in);
        timeoutNanos = timeout.toNanos();
        long periodMillis = Math.max(1, timeout.toMillis() / 4);
        check = timer.scheduleWithFixedDelay(this::checkTimeout, periodMillis, periodMillis, TimeUnit.MILLISECONDS);
    }

    private void checkTimeout() {
        long startNanos = readStartNanos;
        if (startNanos != NOT_READING && System.nanoTime() - startNanos > timeoutNanos) {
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
        byte[] buffer = new byte[1];
        return read(buffer, 0, 1) < 0 ? -1 : buffer[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        readStartNanos = System.nanoTime();
        try {
            int count = in.read(bytes, offset, length);
            if (stalled) {
                throw new IOException("no data received");
            }
            return count;
        } catch (IOException e) {
            throw stalled ? new IOException("no data received for " + timeoutNanos / 1_000_000 + "ms", e) : e;
        } finally {
            readStartNanos = NOT_READING;
        }
    }

    @Override
    public void close() throws IOException {
        check.cancel(false);
        super.close();
    }
}
