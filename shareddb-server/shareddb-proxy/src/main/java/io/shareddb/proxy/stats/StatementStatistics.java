package io.shareddb.proxy.stats;

import io.shareddb.proxy.mysql.sql.StatementDigest;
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
 * Counts the statements of the last week by their {@linkplain StatementDigest digest}. Thread-safe; counting takes tens
 * of nanoseconds and does not block.
 *
 * <p>Memory is bounded, because the least used digests are counted as {@link #OTHERS}. Totals are kept per interval. An
 * interval is five minutes long within the last hour, and one hour long before that.
 */
public final class StatementStatistics {
    /** The digest for all statements that have no counter of their own. */
    public static final String OTHERS = "(other statements)";

    private static final long SHORT_MILLIS = Duration.ofMinutes(5).toMillis();
    private static final long LONG_MILLIS = Duration.ofHours(1).toMillis();
    private static final int SHORT_INTERVALS = 12;
    private static final int LONG_INTERVALS = 7 * 24;
    private static final int KEPT_SHORT = 200; // This is the number of digests per interval.
    private static final int KEPT_LONG = 100;
    private static final int MAX_KNOWN = 2_000;
    private static final int MAX_KEY = 1_000;

    private final int maxDigests;
    private final LongSupplier clock;
    private final Map<String, StatementCounter> counters = new ConcurrentHashMap<>();
    // The key is the normalized or the original SQL.
    private final Map<String, StatementCounter> known = new ConcurrentHashMap<>();
    private final StatementCounter others = new StatementCounter(OTHERS);
    private final StatementCounter atLeader = new StatementCounter("leader");
    private final StatementCounter atFollower = new StatementCounter("follower");
    private final SlowStatements slow;

    private final Deque<Interval> shortOnes = new ArrayDeque<>(); // This field and the following are guarded by this.
    private final Deque<Interval> longOnes = new ArrayDeque<>();
    private Map<String, Totals> retired = new HashMap<>();
    private Map<String, Totals> hour = new HashMap<>();
    private long hourStart;
    private long start;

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

    /**
     * Creates empty statistics.
     *
     * @param maxDigests the maximum number of digests that have their own counter at one time
     * @param clock the wall clock, like {@link System#currentTimeMillis}
     */
    public StatementStatistics(int maxDigests, LongSupplier clock) {
        this.maxDigests = maxDigests;
        this.clock = clock;
        this.slow = new SlowStatements(clock);
        this.start = clock.getAsLong();
        this.hourStart = start;
    }

    /**
     * Returns the counter for a statement. The caller may use it at most until the session's next statement.
     *
     * @param key a cache key that only statements with the same digest share, possibly the text itself
     * @param sql the text, with one character per byte
     */
    public StatementCounter counter(String key, String sql, boolean backslashEscapes) {
        StatementCounter found = known.get(key);
        if (found != null && !found.isRetired()) {
            return found;
        }
        String digest = StatementDigest.of(sql, backslashEscapes);
        StatementCounter counter = counters.get(digest);
        if (counter == null) {
            counter = add(digest);
        }
        if (key.length() <= MAX_KEY) {
            if (known.size() >= MAX_KNOWN) {
                known.clear(); // Entries that are still in use will soon be added again.
            }
            known.put(key, counter);
        }
        return counter;
    }

    private synchronized StatementCounter add(String digest) {
        if (counters.size() >= maxDigests) {
            retireSome();
        }
        return counters.computeIfAbsent(digest, StatementCounter::new);
    }

    /** Retires the least used tenth of the counters. */
    private void retireSome() {
        Map<StatementCounter, Long> used = new HashMap<>();
        counters.values()
                .forEach(counter -> used.put(counter, counter.take(false).count()));
        used.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .limit(Math.max(1, maxDigests / 10))
                .forEach(entry -> {
                    StatementCounter counter = entry.getKey();
                    counter.retire();
                    counters.remove(counter.text());
                    retired.merge(OTHERS, counter.take(true), Totals::plus);
                });
    }

    /** Returns the log of individual slow statements. */
    public SlowStatements slow() {
        return slow;
    }

    /** Records a completed statement. */
    public void count(StatementCounter counter, String database, Execution execution) {
        (counter.isRetired() ? others : counter).add(database, execution);
        (execution.leader() ? atLeader : atFollower).add("", execution);
    }

    /**
     * Returns the totals since startup of all statements that the leader executed, or of those that this follower
     * executed.
     */
    public synchronized Totals all(boolean leader) {
        return (leader ? atLeader : atFollower).take(false);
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
        boolean coarse = range.toMillis() > LONG_MILLIS;
        if (coarse) {
            longOnes.stream().filter(interval -> interval.endMillis() > from).forEach(intervals::add);
            if (!hour.isEmpty()) {
                intervals.add(new Interval(hourStart, start, hour));
            }
        } else {
            shortOnes.stream().filter(interval -> interval.endMillis() > from).forEach(intervals::add);
        }
        intervals.add(new Interval(start, now, current(false)));
        return intervals;
    }

    private Map<String, Totals> current(boolean ends) {
        Map<String, Totals> totals = new HashMap<>(retired);
        counters.values().forEach(counter -> put(totals, counter, ends));
        put(totals, others, ends);
        return totals;
    }

    private static void put(Map<String, Totals> totals, StatementCounter counter, boolean ends) {
        Totals taken = counter.take(ends);
        if (taken.latencies().length > 0) {
            totals.merge(counter.text(), taken, Totals::plus);
        }
    }

    /** Closes the intervals that have ended. Call this method periodically. */
    public synchronized void roll() {
        roll(clock.getAsLong());
    }

    private void roll(long now) {
        if (now / SHORT_MILLIS == start / SHORT_MILLIS) {
            return;
        }
        Map<String, Totals> ended = current(true);
        retired = new HashMap<>();
        add(shortOnes, new Interval(start, now, most(ended, KEPT_SHORT)), SHORT_INTERVALS);
        ended.forEach((digest, totals) -> hour.merge(digest, totals, Totals::plus));
        hour = most(hour, KEPT_SHORT);
        if (now / LONG_MILLIS != hourStart / LONG_MILLIS) {
            add(longOnes, new Interval(hourStart, now, most(hour, KEPT_LONG)), LONG_INTERVALS);
            hour = new HashMap<>();
            hourStart = now;
        }
        start = now;
    }

    private static void add(Deque<Interval> intervals, Interval ended, int most) {
        intervals.addLast(ended);
        if (intervals.size() > most) {
            intervals.removeFirst();
        }
    }

    /** Returns the {@code kept} digests with the highest total time, and merges the rest into {@link #OTHERS}. */
    public static Map<String, Totals> most(Map<String, Totals> totals, int kept) {
        Map<String, Totals> most = new HashMap<>();
        totals.entrySet().stream()
                .sorted(Comparator.comparingLong(
                        (Map.Entry<String, Totals> entry) -> -entry.getValue().micros()))
                .forEach(entry ->
                        most.merge(most.size() < kept ? entry.getKey() : OTHERS, entry.getValue(), Totals::plus));
        return most;
    }
}
