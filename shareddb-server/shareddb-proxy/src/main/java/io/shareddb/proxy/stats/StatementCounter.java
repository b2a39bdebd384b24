package io.shareddb.proxy.stats;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts the executions of one digest. The counts never decrease. Thread-safe, except for {@link #take}. */
public final class StatementCounter {
    /** The value of {@code database} after executions in different databases. */
    private static final String SEVERAL = "";

    private final String text;
    private final AtomicLongArray latencies = new AtomicLongArray(Latencies.BUCKETS);
    private final LongAdder micros = new LongAdder();
    private final LongAdder errors = new LongAdder();
    private final LongAdder leader = new LongAdder();
    private final LongAdder fullScans = new LongAdder();
    private final LongAdder rowsSent = new LongAdder();
    private final LongAdder rowsChanged = new LongAdder();
    private volatile @Nullable String database;
    private volatile boolean retired;

    private final long[] taken = new long[Latencies.BUCKETS]; // Guarded by the caller of take().
    private final long[] takenSums = new long[6];

    StatementCounter(String text) {
        this.text = text;
    }

    /** Returns the digest. */
    public String text() {
        return text;
    }

    /**
     * Returns whether this counter was evicted in favor of more frequent digests. Further executions count as other
     * statements.
     */
    public boolean isRetired() {
        return retired;
    }

    void retire() {
        retired = true;
    }

    void add(String usedDatabase, Execution execution) {
        latencies.incrementAndGet(Latencies.bucket(execution.micros()));
        micros.add(execution.micros());
        if (execution.leader()) {
            leader.increment();
        }
        if (execution.failed()) {
            errors.increment();
        }
        if (execution.fullScan()) {
            fullScans.increment();
        }
        if (execution.rowsSent() != 0) {
            rowsSent.add(execution.rowsSent());
        }
        if (execution.rowsChanged() != 0) {
            rowsChanged.add(execution.rowsChanged());
        }
        String known = database;
        if (!usedDatabase.equals(known) && !SEVERAL.equals(known)) {
            database = known == null ? usedDatabase : SEVERAL;
        }
    }

    /**
     * Returns the totals added since the last call with {@code keep} set.
     *
     * @param keep whether to start a new interval; if false, the next call includes these totals again
     */
    Totals take(boolean keep) {
        long[] counts = new long[Latencies.BUCKETS];
        for (int i = 0; i < counts.length; i++) {
            long now = latencies.get(i);
            counts[i] = now - taken[i];
            if (keep) {
                taken[i] = now;
            }
        }
        LongAdder[] adders = {micros, errors, leader, fullScans, rowsSent, rowsChanged};
        long[] sums = new long[adders.length];
        for (int i = 0; i < sums.length; i++) {
            long now = adders[i].sum();
            sums[i] = now - takenSums[i];
            if (keep) {
                takenSums[i] = now;
            }
        }
        String known = database;
        return Totals.of(
                SEVERAL.equals(known) ? null : known, sums[0], sums[1], sums[2], sums[3], sums[4], sums[5], counts);
    }
}
