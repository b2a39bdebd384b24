package io.shareddb.cluster.role.health;

import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.loop.RoleExecutor;
import java.time.Duration;

/**
 * Finds out whether the engine's process ends whenever it applies a certain transaction, and keeps it from doing that
 * too often. Role thread only.
 */
public final class ApplierCrashes {
    /** So many in a row, and only a copy that has the transaction behind it helps. */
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
     * The engine is about to follow.
     *
     * @param seq what it applies first
     * @param endingsSoFar how often its process has ended by itself
     * @return whether it has ended once more without having got beyond {@code seq}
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

    /** Whether it may try once more; if not, {@code wake} runs when it may. */
    public boolean due(Runnable wake) {
        return pauses.due(wake);
    }

    /** Its content is another one now. */
    public void forget() {
        nextSeq = -1;
        times = 0;
        pauses.succeeded();
    }
}
