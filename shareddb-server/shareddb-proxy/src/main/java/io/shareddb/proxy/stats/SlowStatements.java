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
    /** Faster ones are nobody's business. */
    public static final Duration LIMIT = Duration.ofMillis(100);

    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();
    private static final int HOURS = 7 * 24;
    private static final int KEPT_NEW = 100; // of this hour and the last one
    private static final int KEPT_OLD = 20;

    private static final Comparator<SlowStatement> FASTER =
            Comparator.comparingLong(statement -> statement.execution().micros());

    private final LongSupplier clock;
    private final Deque<Hour> hours = new ArrayDeque<>(); // guarded by this, the newest first

    private record Hour(long number, PriorityQueue<SlowStatement> slowest) {
        void keep(int most) {
            while (slowest.size() > most) {
                slowest.poll();
            }
        }
    }

    /** @param clock as {@link System#currentTimeMillis} */
    public SlowStatements(LongSupplier clock) {
        this.clock = clock;
    }

    /** Whether a statement that took this long is one of them. */
    public static boolean isSlow(long micros) {
        return micros >= LIMIT.toNanos() / 1_000;
    }

    /** Remembers {@code statement}, if it is one of the slowest. */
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

    /** Those that ended within {@code range}, the last one first. */
    public synchronized List<SlowStatement> since(Duration range) {
        long from = clock.getAsLong() - range.toMillis();
        return hours.stream()
                .flatMap(hour -> hour.slowest().stream())
                .filter(statement -> statement.atMillis() >= from)
                .sorted(Comparator.comparingLong(SlowStatement::atMillis).reversed())
                .toList();
    }
}
