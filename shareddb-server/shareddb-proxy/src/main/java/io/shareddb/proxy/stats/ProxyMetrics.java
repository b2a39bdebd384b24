package io.shareddb.proxy.stats;

import static java.util.Objects.requireNonNull;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** The counters and timers of the proxy. Thread-safe. Counters only increase unless noted otherwise. */
public final class ProxyMetrics {
    private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final ConcurrentHistogram gateNanos = new ConcurrentHistogram(MAX_NANOS, 2);
    private final ConcurrentHistogram engineCommitMicros = new ConcurrentHistogram(MAX_NANOS / 1_000, 2);
    private final WriterCount writers = new WriterCount();
    private final FailoverStatistics failovers = new FailoverStatistics();
    private final Map<ProxyCounter, LongAdder> counters = new EnumMap<>(ProxyCounter.class); // The keys never change.
    private final Map<String, LongAdder> pinCounts = new LinkedHashMap<>(); // The keys never change.

    public final LongAdder waitingForLeader = new LongAdder(); // A gauge of the waiting statements.
    public final LongAdder engineConnectionLosses = new LongAdder(); // Reset whenever the node's role reads it.

    /**
     * Creates metrics whose values are all 0.
     *
     * @param pinReasons the names of all reasons for which a session can be pinned to the leader
     */
    public ProxyMetrics(List<String> pinReasons) {
        for (ProxyCounter counter : ProxyCounter.values()) {
            counters.put(counter, new LongAdder());
        }
        pinReasons.forEach(reason -> pinCounts.put(reason, new LongAdder()));
    }

    public void increment(ProxyCounter counter) {
        requireNonNull(counters.get(counter)).increment();
    }

    /** Returns the value of {@code counter} since the proxy started. */
    public long count(ProxyCounter counter) {
        return requireNonNull(counters.get(counter)).sum();
    }

    public void recordPin(String reason) {
        LongAdder counter = pinCounts.get(reason);
        if (counter != null) {
            counter.increment();
        }
    }

    /**
     * Returns the number of sessions that were pinned to the leader, by the first reason for pinning. The map contains
     * every reason.
     */
    public Map<String, Long> pinCounts() {
        Map<String, Long> counts = new LinkedHashMap<>();
        pinCounts.forEach((reason, counter) -> counts.put(reason, counter.sum()));
        return counts;
    }

    public FailoverStatistics failovers() {
        return failovers;
    }

    /** Returns the counter of the sessions that commit on this node's engine. */
    public WriterCount writers() {
        return writers;
    }

    /** Records the duration of a write on an engine that commits by its own majority, without the log. */
    public void recordEngineCommit(long nanos) {
        engineCommitMicros.recordValue(Math.min(nanos, MAX_NANOS) / 1_000);
    }

    /** Returns a copy of the histogram of {@link #recordEngineCommit}, in microseconds. */
    public Histogram engineCommitMicros() {
        return engineCommitMicros.copy();
    }

    public void recordGateWait(long nanos) {
        gateNanos.recordValue(Math.min(Math.max(nanos, 0), MAX_NANOS));
    }

    /**
     * Returns a copy of the histogram of commit waits, in nanoseconds. A wait lasts from the arrival of the engine's OK
     * until the log confirms the commit. A commit that did not wait counts as 0.
     */
    public Histogram gateWaitNanos() {
        return gateNanos.copy();
    }
}
