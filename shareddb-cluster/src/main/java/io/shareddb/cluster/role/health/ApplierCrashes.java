package io.shareddb.cluster.role.health;

import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.loop.RoleExecutor;
import java.time.Duration;

/** Detects a transaction that crashes the engine whenever it is applied, and delays the retries. Role thread only. */
public final class ApplierCrashes {
    /**
     * After this many consecutive crashes, only a snapshot that already contains the transaction can repair the node.
     */
    private static final int PATIENCE = 3;

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

    private final BackOff pauses;
    private long nextSeq = -1;
    private int endings;
    private int times;

    public ApplierCrashes(RoleExecutor thread) {
        this.pauses = new BackOff(thread, FIRST_PAUSE, MAX_PAUSE);
    }

    /**
     * Records that the engine is about to start following.
     *
     * @param seq the first transaction that the engine will apply
     * @param endingsSoFar the total number of crashes of the engine process
     * @return whether the engine has crashed again without getting past {@code seq}
     */
    public boolean isAnother(long seq, int endingsSoFar) {
        boolean ended = endingsSoFar != endings;
        endings = endingsSoFar;
        if (seq != nextSeq) {
            nextSeq = seq;
            times = 0;
            pauses.succeeded();
            return false;
        }
        if (!ended) {
            return false;
        }
        times++;
        pauses.failed();
        return true;
    }

    public int times() {
        return times;
    }

    public boolean isHopeless() {
        return times >= PATIENCE;
    }

    /** Returns whether the next attempt may start. Otherwise schedules {@code wake} for the time when it may. */
    public boolean due(Runnable wake) {
        return pauses.due(wake);
    }

    /** Resets the count after the engine's data was replaced. */
    public void forget() {
        nextSeq = -1;
        times = 0;
        pauses.succeeded();
    }
}
