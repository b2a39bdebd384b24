package io.shareddb.log;

import java.time.Duration;

/**
 * How urgently a follower's clients need new commits. Under load, a follower receives and applies commits in batches,
 * and the demand limits the interval between two batches.
 */
public enum ReadDemand {
    /** A client waits for a commit, so nothing is delayed. */
    WAITING(Duration.ZERO, Duration.ofMillis(250)),

    /** Clients read on the node without waiting for commits. */
    READING(Duration.ofMillis(10), Duration.ofMinutes(1));

    /** The batch interval of a follower without any demand, which only stands by for a failover. */
    public static final Duration STANDBY_INTERVAL = Duration.ofMillis(50);

    private final Duration batchInterval;
    private final Duration period;

    ReadDemand(Duration batchInterval, Duration period) {
        this.batchInterval = batchInterval;
        this.period = period;
    }

    public Duration batchInterval() {
        return batchInterval;
    }

    /** Returns the time for which one report of this demand is effective. */
    public Duration period() {
        return period;
    }

    /** Remembers when each demand was last reported. All times are nanoseconds on one monotonic clock. Thread-safe. */
    public static final class Tracker {
        private volatile long waitingNanos;
        private volatile long readingNanos;

        /** Creates a tracker in which no demand is effective. */
        public Tracker(long nowNanos) {
            waitingNanos = nowNanos - WAITING.period.toNanos();
            readingNanos = nowNanos - READING.period.toNanos();
        }

        public void record(ReadDemand demand, long nowNanos) {
            if (demand == WAITING) {
                waitingNanos = nowNanos;
            } else {
                readingNanos = nowNanos;
            }
        }

        /** Returns the time since {@code demand} was last reported. */
        public long ageNanos(ReadDemand demand, long nowNanos) {
            return nowNanos - (demand == WAITING ? waitingNanos : readingNanos);
        }

        /** Returns the batch interval of the most urgent demand that is effective. */
        public Duration batchInterval(long nowNanos) {
            if (isEffective(WAITING, nowNanos)) {
                return WAITING.batchInterval;
            }
            return isEffective(READING, nowNanos) ? READING.batchInterval : STANDBY_INTERVAL;
        }

        private boolean isEffective(ReadDemand demand, long nowNanos) {
            return ageNanos(demand, nowNanos) < demand.period.toNanos();
        }
    }
}
