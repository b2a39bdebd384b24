package io.shareddb.cluster.role.health;

import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.loop.RoleExecutor;
import java.time.Duration;

/** Detects a transaction that crashes the engine whenever it is applied, and delays the retries. Role thread only. */
public final class ApplierCrashDetector {
    /**
     * After this many consecutive crashes, only a snapshot that already contains the transaction can repair the node.
     */
    private static final int MAX_CRASHES = 3;

    private static final Duration INITIAL_DELAY = Duration.ofSeconds(1);
    private static final Duration MAX_DELAY = Duration.ofMinutes(1);

    private final BackOff backOff;
    private long nextSeq = -1;
    private int lastTotalCrashes;
    private int consecutiveCrashes;

    public ApplierCrashDetector(RoleExecutor executor) {
        this.backOff = new BackOff(executor, INITIAL_DELAY, MAX_DELAY);
    }

    /**
     * Records that the engine is about to start following.
     *
     * @param seq the first transaction that the engine will apply
     * @param totalCrashes the total number of crashes of the engine process
     * @return whether the engine has crashed again without getting past {@code seq}
     */
    public boolean detectRepeatedCrash(long seq, int totalCrashes) {
        boolean crashed = totalCrashes != lastTotalCrashes;
        lastTotalCrashes = totalCrashes;
        if (seq != nextSeq) {
            nextSeq = seq;
            consecutiveCrashes = 0;
            backOff.reset();
            return false;
        }
        if (!crashed) {
            return false;
        }
        consecutiveCrashes++;
        backOff.recordFailure();
        return true;
    }

    public int consecutiveCrashes() {
        return consecutiveCrashes;
    }

    public boolean needsReseed() {
        return consecutiveCrashes >= MAX_CRASHES;
    }

    /** Returns whether the next attempt may start. Otherwise schedules {@code wake} for the time when it may. */
    public boolean isRetryDue(Runnable wake) {
        return backOff.isDue(wake);
    }

    /** Resets the count after the engine's data was replaced. */
    public void reset() {
        nextSeq = -1;
        consecutiveCrashes = 0;
        backOff.reset();
    }
}
