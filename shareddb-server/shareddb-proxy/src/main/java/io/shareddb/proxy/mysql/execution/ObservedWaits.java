package io.shareddb.proxy.mysql.execution;

import io.shareddb.proxy.mysql.client.Observation;
import io.shareddb.proxy.stats.SlowStatement;
import org.jspecify.annotations.Nullable;

/** What a long statement was seen waiting for, in nanoseconds. Event loop only. */
final class ObservedWaits {
    private long lastNanos;
    private long majority;
    private long lock;
    private @Nullable String blocker;
    private @Nullable Long rowsRead;

    /** @param beganNanos when the engine got the statement */
    ObservedWaits(long beganNanos) {
        lastNanos = beganNanos;
    }

    /** What the engine says now is taken for what it did since the last time. */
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

    /** With what the proxy itself knows, in nanoseconds as well. */
    SlowStatement.Waits with(long node, long gate) {
        return new SlowStatement.Waits(node / 1_000, (majority + gate) / 1_000, lock / 1_000, blocker, rowsRead);
    }
}
