package io.shareddb.proxy.stats;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Counts how the losses of a leader have ended for the clients of one node. Thread-safe. */
public final class FailoverStatistics {
    private final Map<Obstacle, Long> errors = new EnumMap<>(Obstacle.class); // All fields are guarded by this.
    private long resolved;
    private long replayed;
    private Totals polled = totals();
    private Totals summarized = polled;

    /**
     * The counts since the node started.
     *
     * @param resolved the interrupted commits whose outcome the log has proven
     * @param replayed the transactions and autocommit writes that were repeated successfully
     */
    public record Totals(long resolved, long replayed, Map<Obstacle, Long> errors) {}

    public synchronized void recordResolved() {
        resolved++;
    }

    public synchronized void recordReplayed() {
        replayed++;
    }

    /** Counts a client's error. Has no effect if {@code reason} is null. */
    public synchronized void recordError(@Nullable Obstacle reason) {
        if (reason != null) {
            errors.merge(reason, 1L, Long::sum);
        }
    }

    public synchronized Totals totals() {
        return new Totals(resolved, replayed, new EnumMap<>(errors));
    }

    /** Describes the counts since the last summary, once they have been constant between two calls. */
    public synchronized Optional<String> pollSummary() {
        Totals previous = polled;
        polled = totals();
        if (!polled.equals(previous) || polled.equals(summarized)) {
            return Optional.empty();
        }
        StringJoiner reasons = new StringJoiner("; ", " (", ")").setEmptyValue("");
        long failed = 0;
        for (Map.Entry<Obstacle, Long> entry : errors.entrySet()) {
            long count = entry.getValue() - summarized.errors().getOrDefault(entry.getKey(), 0L);
            failed += count;
            if (count > 0) {
                reasons.add(count + " because " + entry.getKey().description());
            }
        }
        String summary = "Resolved commits: " + (resolved - summarized.resolved()) + ". Replayed transactions: "
                + (replayed - summarized.replayed()) + ". Errors: " + failed + reasons + ".";
        summarized = polled;
        return Optional.of(summary);
    }
}
