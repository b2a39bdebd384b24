package io.shareddb.log.raft;

import io.shareddb.log.transport.LogThread;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * A monotonic clock for MicroRaft that runs faster than real time. MicroRaft counts heartbeats in whole seconds, so one
 * second on this clock equals one configured heartbeat interval. Log thread only.
 *
 * <p>The clock can be advanced, which makes the leader's last heartbeat look old, and it can be rewound. MicroRaft
 * compares times only to detect a leader timeout, because reads use a quorum and not a lease. A wrong clock can
 * therefore cause an election, but it cannot lose an entry.
 */
final class ScaledClock extends Clock {
    private static final long START_MILLIS = 1_000_000;

    private final LogThread thread;
    private final long heartbeatNanos;
    private final long startNanos;
    private long offsetMillis;

    ScaledClock(LogThread thread, Duration heartbeat) {
        this.thread = thread;
        this.heartbeatNanos = heartbeat.toNanos();
        this.startNanos = thread.nanoTime();
    }

    /** Rewinds the clock to exclude a period in which the log thread could not receive messages. */
    void rewind(Duration realTime) {
        advance(realTime.negated());
    }

    void advance(Duration realTime) {
        offsetMillis += Math.multiplyExact(realTime.toNanos(), 1_000L) / heartbeatNanos;
    }

    @Override
    public long millis() {
        double heartbeats = (double) (thread.nanoTime() - startNanos) / heartbeatNanos;
        return START_MILLIS + offsetMillis + (long) (heartbeats * 1_000);
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        throw new UnsupportedOperationException("a monotonic clock does not support time zones");
    }
}
