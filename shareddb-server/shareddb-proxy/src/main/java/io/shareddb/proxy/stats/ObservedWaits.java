package io.shareddb.proxy.stats;

import org.jspecify.annotations.Nullable;

/** Accumulates the sampled wait times of a slow statement, in nanoseconds. Event loop only. */
public final class ObservedWaits {
    private long lastSampleNanos;
    private long quorumWaitNanos;
    private long lockWaitNanos;
    private @Nullable String blocker;
    private @Nullable Long rowsRead;

    /**
     * Creates an empty record of waits.
     *
     * @param startNanos the time at which the statement was sent to the engine
     */
    public ObservedWaits(long startNanos) {
        lastSampleNanos = startNanos;
    }

    /** Attributes the time since the previous sample to the state that the engine reports now. */
    public void add(Observation sample, long nowNanos) {
        long elapsedNanos = nowNanos - lastSampleNanos;
        lastSampleNanos = nowNanos;
        if (sample.locked()) {
            lockWaitNanos += elapsedNanos;
            blocker = sample.blocker() == null ? blocker : sample.blocker();
        } else if (sample.replicating()) {
            quorumWaitNanos += elapsedNanos;
        }
        rowsRead = sample.rowsRead() == null ? rowsRead : sample.rowsRead();
    }

    /** Combines the sampled waits with those that the proxy measured itself, which are also given in nanoseconds. */
    public SlowStatement.Waits toWaits(long nodeWaitNanos, long commitWaitNanos) {
        return new SlowStatement.Waits(
                nodeWaitNanos / 1_000,
                (quorumWaitNanos + commitWaitNanos) / 1_000,
                lockWaitNanos / 1_000,
                blocker,
                rowsRead);
    }
}
