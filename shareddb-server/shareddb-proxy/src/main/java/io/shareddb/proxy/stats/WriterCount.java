package io.shareddb.proxy.stats;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Counts the distinct sessions that commit on this node's engine between two polls. Thread-safe. */
public final class WriterCount {
    private final LongAdder count = new LongAdder();
    private final AtomicInteger round = new AtomicInteger();

    WriterCount() {}

    /**
     * Records a commit. A session is counted at most once per round.
     *
     * @param lastCountedRound the value that this method returned for the session's previous commit
     * @return the current round, which the session passes with its next commit
     */
    public int recordCommit(int lastCountedRound) {
        int currentRound = round.get();
        if (lastCountedRound != currentRound) {
            count.increment();
        }
        return currentRound;
    }

    /**
     * Returns the number of sessions that committed since the previous call, and starts a new round. Only one thread
     * may call this method.
     */
    public int countAndReset() {
        round.incrementAndGet();
        return (int) Math.min(count.sumThenReset(), Integer.MAX_VALUE);
    }
}
