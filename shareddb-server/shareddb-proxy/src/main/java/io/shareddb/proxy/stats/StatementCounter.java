package io.shareddb.proxy.stats;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts the executions of one digest. The counts never decrease. Thread-safe, except for {@link #delta}. */
public final class StatementCounter {
    /** The value of {@code database} after executions in different databases. */
    private static final String MULTIPLE_DATABASES = "";

    private final String text;
    private final AtomicLongArray latencies = new AtomicLongArray(Latencies.BUCKETS);
    private final LongAdder micros = new LongAdder();
    private final LongAdder errors = new LongAdder();
    private final LongAdder leaderExecutions = new LongAdder();
    private final LongAdder fullScans = new LongAdder();
    private final LongAdder rowsSent = new LongAdder();
    private final LongAdder rowsChanged = new LongAdder();
    private volatile @Nullable String database;
    private volatile boolean retired;

    private final long[] baselineLatencies = new long[Latencies.BUCKETS]; // Guarded by the caller of delta().
    private final long[] baselineSums = new long[6];

    StatementCounter(String text) {
        this.text = text;
    }

    /** Returns the digest. */
    public String text() {
        return text;
    }

    /**
     * Returns whether this counter was evicted in favor of more frequent digests. Further executions are counted under
     * {@link StatementStatistics#OTHERS}.
     */
    public boolean isRetired() {
        return retired;
    }

    void retire() {
        retired = true;
    }

    void add(String usedDatabase, StatementSample sample) {
        latencies.incrementAndGet(Latencies.bucket(sample.micros()));
        micros.add(sample.micros());
        if (sample.leader()) {
            leaderExecutions.increment();
        }
        if (sample.failed()) {
            errors.increment();
        }
        if (sample.fullScan()) {
            fullScans.increment();
        }
        if (sample.rowsSent() != 0) {
            rowsSent.add(sample.rowsSent());
        }
        if (sample.rowsChanged() != 0) {
            rowsChanged.add(sample.rowsChanged());
        }
        String currentDatabase = database;
        if (!usedDatabase.equals(currentDatabase) && !MULTIPLE_DATABASES.equals(currentDatabase)) {
            database = currentDatabase == null ? usedDatabase : MULTIPLE_DATABASES;
        }
    }

    /**
     * Returns the totals added since the last call with {@code reset} set.
     *
     * @param reset whether to start a new interval; if false, the next call includes these totals again
     */
    Totals delta(boolean reset) {
        long[] counts = new long[Latencies.BUCKETS];
        for (int i = 0; i < counts.length; i++) {
            long current = latencies.get(i);
            counts[i] = current - baselineLatencies[i];
            if (reset) {
                baselineLatencies[i] = current;
            }
        }
        LongAdder[] adders = {micros, errors, leaderExecutions, fullScans, rowsSent, rowsChanged};
        long[] sums = new long[adders.length];
        for (int i = 0; i < sums.length; i++) {
            long now = adders[i].sum();
            sums[i] = now - baselineSums[i];
            if (reset) {
                baselineSums[i] = now;
            }
        }
        String currentDatabase = database;
        return Totals.of(
                MULTIPLE_DATABASES.equals(currentDatabase) ? null : currentDatabase,
                sums[0],
                sums[1],
                sums[2],
                sums[3],
                sums[4],
                sums[5],
                counts);
    }
}
