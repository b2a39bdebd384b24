package io.shareddb.proxy.stats;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.LongSupplier;

/** The slowest statements of each hour of the last week. Thread-safe. */
public final class SlowStatements {
    /** The minimum duration of a slow statement. */
    public static final Duration LIMIT = Duration.ofMillis(100);

    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();
    private static final int HOURS = 7 * 24;
    private static final int KEPT_NEW = 100; // This applies to the current and the previous hour.
    private static final int KEPT_OLD = 20;

    private static final Comparator<SlowStatement> FASTER =
            Comparator.comparingLong(statement -> statement.execution().micros());

    private final LongSupplier clock;
    private final Deque<Hour> hours = new ArrayDeque<>(); // Guarded by this. The newest hour is first.

    private record Hour(long number, PriorityQueue<SlowStatement> slowest) {
        void keep(int most) {
            while (slowest.size() > most) {
                slowest.poll();
            }
        }
    }

    /**
     * Creates an empty log.
     *
     * @param clock the wall clock, like {@link System#currentTimeMillis}
     */
    public SlowStatements(LongSupplier clock) {
        this.clock = clock;
    }

    /** Returns whether a statement with this duration counts as slow. */
    public static boolean isSlow(long micros) {
        return micros >= LIMIT.toNanos() / 1_000;
    }

    /** Records {@code statement} if it is among the slowest of its hour. */
    public synchronized void add(SlowStatement statement) {
        long number = statement.atMillis() / HOUR_MILLIS;
        Hour newest = hours.peekFirst();
        if (newest == null || newest.number() != number) {
            newest = new Hour(number, new PriorityQueue<>(FASTER));
            hours.addFirst(newest);
            hours.stream().skip(2).forEach(old -> old.keep(KEPT_OLD));
            if (hours.size() > HOURS) {
                hours.removeLast();
            }
        }
        newest.slowest().add(statement);
        newest.keep(KEPT_NEW);
    }

    /** Returns the statements that completed within the last {@code range}, newest first. */
    public synchronized List<SlowStatement> since(Duration range) {
        long from = clock.getAsLong() - range.toMillis();
        return hours.stream()
                .flatMap(hour -> hour.slowest().stream())
                .filter(statement -> statement.atMillis() >= from)
                .sorted(Comparator.comparingLong(SlowStatement::atMillis).reversed())
                .toList();
    }
}
