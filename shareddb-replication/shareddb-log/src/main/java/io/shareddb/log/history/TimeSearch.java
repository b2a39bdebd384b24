package io.shareddb.log.history;

import io.shareddb.log.history.LogExcerpt.Moment;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Finds the states that the data may have had at a time, from the transactions in log order. The result is unique only
 * if two neighbors enclose the time, and no other transaction contradicts their timestamps. Not thread-safe.
 */
public final class TimeSearch {
    private static final long MAX_OBSERVER_SKEW_MILLIS = 60_000;

    private final long millis;
    private final NavigableSet<Long> candidates = new TreeSet<>();
    private Moment last = new Moment(-1, Long.MIN_VALUE);
    private Moment peak = last;
    private long firstLaterMillis = Long.MIN_VALUE;

    /** Starts a search for {@code millis} since 1970. */
    public TimeSearch(long millis) {
        this.millis = millis;
    }

    /** Returns whether the transactions up to such an end must be added one by one. Otherwise the end suffices. */
    public boolean mustRead(long endMillis, long setbackSeq) {
        return setbackSeq > Math.max(0, last.seq()) || (last.millis() <= millis && millis < endMillis);
    }

    /** Adds the next state, or repeats the last one. */
    public void add(long seq, long nextMillis) {
        if (candidates.isEmpty() && millis < nextMillis) {
            candidates.add(peak.seq());
            firstLaterMillis = nextMillis;
        }
        if (millis < nextMillis
                && (last.millis() <= millis || nextMillis < Math.min(last.millis(), firstLaterMillis))) {
            candidates.add(last.seq());
        }
        last = new Moment(seq, nextMillis);
        peak = nextMillis >= peak.millis() ? last : peak;
    }

    /**
     * Returns at least one sequence number. The number -1 stands for any state before the first added one.
     *
     * @param observedMillis a reading of a clock after the last transaction, or {@link Long#MAX_VALUE}
     */
    public NavigableSet<Long> finish(long observedMillis) {
        add(last.seq(), Math.max(millis, Math.min(observedMillis, peak.millis())) + MAX_OBSERVER_SKEW_MILLIS);
        return candidates;
    }
}
