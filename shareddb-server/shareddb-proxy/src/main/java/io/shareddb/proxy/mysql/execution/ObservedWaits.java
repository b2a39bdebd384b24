package io.shareddb.proxy.mysql.execution;

import io.shareddb.proxy.mysql.client.Observation;
import io.shareddb.proxy.stats.SlowStatement;
import org.jspecify.annotations.Nullable;

/** Accumulates the sampled wait times of a slow statement, in nanoseconds. Event loop only. */
final class ObservedWaits {
    private long lastNanos;
    private long majority;
    private long lock;
    private @Nullable String blocker;
    private @Nullable Long rowsRead;

    /**
     * Creates an empty record of waits.
     *
     * @param beganNanos the time at which the statement was sent to the engine
     */
    ObservedWaits(long beganNanos) {
        lastNanos = beganNanos;
    }

    /** Attributes the time since the previous sample to the state that the engine reports now. */
    void add(Observation seen, long nowNanos) {
        long passed = nowNanos - lastNanos;
        lastNanos = nowNanos;
        if (seen.locked()) {
            lock += passed;
            blocker = seen.blocker() == null ? blocker : seen.blocker();
        } else if (seen.replicating()) {
            majority += passed;
        }
        rowsRead = seen.rowsRead() == null ? rowsRead : seen.rowsRead();
    }

    /** Combines the sampled waits with those that the proxy measured itself, which are also given in nanoseconds. */
    SlowStatement.Waits with(long node, long gate) {
        return new SlowStatement.Waits(node / 1_000, (majority + gate) / 1_000, lock / 1_000, blocker, rowsRead);
    }
}
