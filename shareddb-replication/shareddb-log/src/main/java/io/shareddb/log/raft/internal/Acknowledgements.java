package io.shareddb.log.raft.internal;

import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The leader's evidence that the log replicates to its followers. A follower counts while it acknowledges requests, and
 * the acknowledged entries keep up with the commits. Heartbeats renew the evidence of an idle log.
 *
 * <p>Thread-safe. The log thread records, and the reader's clock ages the evidence, so it expires if that thread hangs.
 */
public final class Acknowledgements {
    /** The shortest silence that ends the evidence. It covers several slow syncs and round trips. */
    private static final Duration MIN_SILENCE = Duration.ofSeconds(3);

    /** A follower must reach each goal within this multiple of the allowed silence, counted from the previous goal. */
    private static final int LAG_FACTOR = 3;

    private final LongSupplier nanoTime;
    private final long maxSilenceNanos;
    private final Map<NodeId, Follower> followers = new HashMap<>(); // Guarded by this.

    /** The progress of one follower since its last silence. */
    private static final class Follower {
        long acknowledgedNanos;
        long goalIndex; // The commit index at goalNanos, which the follower has yet to acknowledge.
        long goalNanos;
        long expiryNanos; // The time at which the last reached goal is too old.

        Follower(long commitIndex, long nowNanos) {
            goalIndex = commitIndex;
            goalNanos = nowNanos;
            expiryNanos = nowNanos;
        }
    }

    public Acknowledgements(LongSupplier nanoTime, Duration leaderTimeout) {
        this.nanoTime = nanoTime;
        this.maxSilenceNanos = Math.max(MIN_SILENCE.toNanos(), leaderTimeout.toNanos());
    }

    /** Records that {@code node} has synced the entries up to {@code index}, while the given index is committed. */
    public synchronized void record(NodeId node, long index, long commitIndex) {
        long now = nanoTime.getAsLong();
        Follower follower = followers.get(node);
        if (follower == null || isSilent(follower, now)) {
            follower = new Follower(commitIndex, now);
            followers.put(node, follower);
        }
        follower.acknowledgedNanos = now;
        if (index >= follower.goalIndex) {
            long completeAtNanos = index >= commitIndex ? now : follower.goalNanos;
            follower.expiryNanos = completeAtNanos + LAG_FACTOR * maxSilenceNanos;
            follower.goalIndex = commitIndex;
            follower.goalNanos = now;
        }
    }

    /** Discards all evidence, because it belongs to one leadership. */
    public synchronized void clear() {
        followers.clear();
    }

    /** Returns the followers that count now. */
    public synchronized Set<NodeId> current() {
        long now = nanoTime.getAsLong();
        return followers.entrySet().stream()
                .filter(entry -> !isSilent(entry.getValue(), now) && now - entry.getValue().expiryNanos < 0)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    private boolean isSilent(Follower follower, long nowNanos) {
        return nowNanos - follower.acknowledgedNanos > maxSilenceNanos;
    }
}
