package io.shareddb.proxy.stats;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Counts the statements of the last week by their {@linkplain Digester digest}. Thread-safe; counting takes tens
 * of nanoseconds and does not block.
 *
 * <p>Memory is bounded, because the least used digests are counted as {@link #OTHERS}. Totals are kept per interval. An
 * interval is five minutes long within the last hour, and one hour long before that.
 */
public final class StatementStatistics {
    /** The digest for all statements that have no counter of their own. */
    public static final String OTHERS = "(other statements)";

    private static final long SHORT_INTERVAL_MILLIS = Duration.ofMinutes(5).toMillis();
    private static final long LONG_INTERVAL_MILLIS = Duration.ofHours(1).toMillis();
    private static final int SHORT_INTERVALS = 12;
    private static final int LONG_INTERVALS = 7 * 24;
    private static final int MAX_SHORT_INTERVAL_DIGESTS = 200; // This is the number of digests per interval.
    private static final int MAX_LONG_INTERVAL_DIGESTS = 100;
    private static final int MAX_CACHE_BYTES = 512 << 10;
    private static final int CACHE_ENTRY_BYTES = 200;
    private static final int MAX_KEY_LENGTH = 1_000;

    private final int maxDigests;
    private final Digester digester;
    private final LongSupplier clock;
    private final Map<String, StatementCounter> counters = new ConcurrentHashMap<>();
    // The key is the normalized or the original SQL.
    private final Cache<String, StatementCounter> countersByKey = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(MAX_CACHE_BYTES)
            .weigher((String key, StatementCounter counter) -> CACHE_ENTRY_BYTES + key.length())
            .build();
    private final StatementCounter others = new StatementCounter(OTHERS);
    private final StatementCounter leaderCounter = new StatementCounter("leader");
    private final StatementCounter followerCounter = new StatementCounter("follower");
    private final SlowStatements slow;

    // This field and the following are guarded by this.
    private final Deque<Interval> shortIntervals = new ArrayDeque<>();
    private final Deque<Interval> longIntervals = new ArrayDeque<>();
    private Map<String, Totals> retired = new HashMap<>();
    private Map<String, Totals> currentHour = new HashMap<>();
    private long hourStartMillis;
    private long intervalStartMillis;

    /**
     * The totals of one time interval, by digest.
     *
     * @param startMillis the start, in milliseconds since 1970
     * @param endMillis the end, in milliseconds since 1970; the current time for the last interval
     */
    public record Interval(long startMillis, long endMillis, Map<String, Totals> totals) {
        public Interval {
            totals = Map.copyOf(totals);
        }
    }

    /** Reduces a statement to its digest, which is its text without the literals. Thread-safe. */
    @FunctionalInterface
    public interface Digester {
        /** Returns the digest of {@code sql}. {@code backslashEscapes} is false under {@code NO_BACKSLASH_ESCAPES}. */
        String digest(String sql, boolean backslashEscapes);
    }

    /**
     * Creates empty statistics.
     *
     * @param maxDigests the maximum number of digests that have their own counter at one time
     * @param clock the wall clock, like {@link System#currentTimeMillis}
     */
    public StatementStatistics(int maxDigests, Digester digester, LongSupplier clock) {
        this.maxDigests = maxDigests;
        this.digester = digester;
        this.clock = clock;
        this.slow = new SlowStatements(clock);
        this.intervalStartMillis = clock.getAsLong();
        this.hourStartMillis = intervalStartMillis;
    }

    /**
     * Returns the counter for a statement. The caller may use it at most until the session's next statement.
     *
     * @param key a cache key that only statements with the same digest share, possibly the text itself
     * @param sql the text, with one character per byte
     */
    public StatementCounter counter(String key, String sql, boolean backslashEscapes) {
        StatementCounter found = countersByKey.getIfPresent(key);
        if (found != null && !found.isRetired()) {
            return found;
        }
        String digest = digester.digest(sql, backslashEscapes);
        StatementCounter counter = counters.get(digest);
        if (counter == null) {
            counter = add(digest);
        }
        if (key.length() <= MAX_KEY_LENGTH) {
            countersByKey.put(key, counter);
        }
        return counter;
    }

    private synchronized StatementCounter add(String digest) {
        if (counters.size() >= maxDigests) {
            retireLeastUsed();
        }
        return counters.computeIfAbsent(digest, StatementCounter::new);
    }

    /** Retires the least used tenth of the counters. */
    private void retireLeastUsed() {
        Map<StatementCounter, Long> usage = new HashMap<>();
        counters.values()
                .forEach(counter -> usage.put(counter, counter.delta(false).count()));
        usage.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .limit(Math.max(1, maxDigests / 10))
                .forEach(entry -> {
                    StatementCounter counter = entry.getKey();
                    counter.retire();
                    counters.remove(counter.text());
                    retired.merge(OTHERS, counter.delta(true), Totals::plus);
                });
    }

    /** Returns the log of individual slow statements. */
    public SlowStatements slow() {
        return slow;
    }

    /** Records a completed statement. */
    public void record(StatementCounter counter, String database, StatementSample sample) {
        (counter.isRetired() ? others : counter).add(database, sample);
        (sample.leader() ? leaderCounter : followerCounter).add("", sample);
    }

    /**
     * Returns the totals since startup of all statements that the leader executed, or of those that this follower
     * executed.
     */
    public synchronized Totals lifetimeTotals(boolean leader) {
        return (leader ? leaderCounter : followerCounter).delta(false);
    }

    /**
     * Returns the intervals that overlap the last {@code range}, oldest first. Only the first interval may start before
     * the range.
     */
    public synchronized List<Interval> since(Duration range) {
        long now = clock.getAsLong();
        roll(now);
        long from = now - range.toMillis();
        List<Interval> intervals = new ArrayList<>();
        boolean coarse = range.toMillis() > LONG_INTERVAL_MILLIS;
        if (coarse) {
            longIntervals.stream()
                    .filter(interval -> interval.endMillis() > from)
                    .forEach(intervals::add);
            if (!currentHour.isEmpty()) {
                intervals.add(new Interval(hourStartMillis, intervalStartMillis, currentHour));
            }
        } else {
            shortIntervals.stream()
                    .filter(interval -> interval.endMillis() > from)
                    .forEach(intervals::add);
        }
        intervals.add(new Interval(intervalStartMillis, now, currentTotals(false)));
        return intervals;
    }

    private Map<String, Totals> currentTotals(boolean reset) {
        Map<String, Totals> totals = new HashMap<>(retired);
        counters.values().forEach(counter -> put(totals, counter, reset));
        put(totals, others, reset);
        return totals;
    }

    private static void put(Map<String, Totals> totals, StatementCounter counter, boolean reset) {
        Totals delta = counter.delta(reset);
        if (delta.latencies().length > 0) {
            totals.merge(counter.text(), delta, Totals::plus);
        }
    }

    /** Closes the intervals that have ended. Call this method periodically. */
    public synchronized void roll() {
        roll(clock.getAsLong());
    }

    private void roll(long now) {
        if (now / SHORT_INTERVAL_MILLIS == intervalStartMillis / SHORT_INTERVAL_MILLIS) {
            return;
        }
        Map<String, Totals> ended = currentTotals(true);
        retired = new HashMap<>();
        add(
                shortIntervals,
                new Interval(intervalStartMillis, now, topByTime(ended, MAX_SHORT_INTERVAL_DIGESTS)),
                SHORT_INTERVALS);
        ended.forEach((digest, totals) -> currentHour.merge(digest, totals, Totals::plus));
        currentHour = topByTime(currentHour, MAX_SHORT_INTERVAL_DIGESTS);
        if (now / LONG_INTERVAL_MILLIS != hourStartMillis / LONG_INTERVAL_MILLIS) {
            add(
                    longIntervals,
                    new Interval(hourStartMillis, now, topByTime(currentHour, MAX_LONG_INTERVAL_DIGESTS)),
                    LONG_INTERVALS);
            currentHour = new HashMap<>();
            hourStartMillis = now;
        }
        intervalStartMillis = now;
    }

    private static void add(Deque<Interval> intervals, Interval ended, int maxIntervals) {
        intervals.addLast(ended);
        if (intervals.size() > maxIntervals) {
            intervals.removeFirst();
        }
    }

    /** Returns the {@code limit} digests with the highest total time, and merges the rest into {@link #OTHERS}. */
    public static Map<String, Totals> topByTime(Map<String, Totals> totals, int limit) {
        Map<String, Totals> top = new HashMap<>();
        totals.entrySet().stream()
                .sorted(Comparator.comparingLong(
                        (Map.Entry<String, Totals> entry) -> -entry.getValue().micros()))
                .forEach(entry ->
                        top.merge(top.size() < limit ? entry.getKey() : OTHERS, entry.getValue(), Totals::plus));
        return top;
    }
}
