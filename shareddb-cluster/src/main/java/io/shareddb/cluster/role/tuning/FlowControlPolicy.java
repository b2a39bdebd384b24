package io.shareddb.cluster.role.tuning;

import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Derives a limit for the leader's commit rate from the progress of its followers. It reads no clock. Not thread-safe.
 *
 * <p>The lag of a follower is the time that it needs for its backlog, at its recent apply rate. The limit is that rate
 * multiplied by {@code maxLag / lag}. It thus begins at twice the apply rate, when the lag is half the maximum, and it
 * equals the apply rate when the lag reaches the maximum.
 *
 * <p>Only a backlog that grows while the follower applies steadily counts as lag. Any other backlog is <i>exempt</i>.
 * It arises while the follower is absent, warms up after a start, makes no progress, or is so slow that it must be
 * faulty. A follower that catches up therefore causes no limit, however large its backlog is.
 */
final class FlowControlPolicy {
    /** A limit is lifted this long after the last sample of its follower. */
    static final Duration LIMIT_TTL = Duration.ofSeconds(2);

    /** A follower that is silent for this long may have restarted. */
    private static final Duration FOLLOWER_TTL = Duration.ofSeconds(10);

    /** Closer samples are skipped, because a follower reads its engine's position only a few times per second. */
    private static final Duration MIN_SAMPLE_INTERVAL = Duration.ofMillis(400);

    /** An applier without progress for this long is blocked or paused, or applies DDL or a large transaction. */
    private static final Duration STALL_TIMEOUT = Duration.ofMillis(900);

    /** The time that a new follower gets to fill its caches, unless it catches up earlier. */
    private static final Duration WARM_UP = Duration.ofMinutes(1);

    /** The time for which a follower must be behind before its apply rate is known. */
    private static final double MIN_MEASURED_SECONDS = 2;

    /** The time constant of the moving averages. */
    private static final double SMOOTHING_SECONDS = 3;

    /** The bounds of the limit, relative to the apply rate. */
    private static final double MIN_FACTOR = 0.5;

    private static final double MAX_FACTOR = 2;

    /** A follower that applies less than this share of the unthrottled commit rate is considered faulty. */
    private static final double MIN_HEALTHY_SHARE = 0.1;

    /** The share of a limiting follower's work that reduces its exempt backlog, so that stalls do not add up. */
    private static final double REPAYMENT_SHARE = 0.1;

    /** The highest rate at which the leader should commit, because of {@code follower}. */
    record Limit(NodeId follower, double commitsPerSecond) {}

    /**
     * The progress of a follower at one instant.
     *
     * @param committedSeq the last transaction that the leader has committed
     * @param appliedSeq the last transaction that the follower's engine has applied
     */
    record Sample(long nanos, long committedSeq, long appliedSeq) {
        long backlog() {
            return Math.max(0, committedSeq - appliedSeq);
        }
    }

    private final Duration maxLag;
    private final Map<NodeId, Follower> followers = new HashMap<>();
    private boolean catchingUp;

    FlowControlPolicy(Duration maxLag) {
        this.maxLag = maxLag;
    }

    /** Sets whether the lag must vanish for a switchover, so that any steady follower with a backlog causes a limit. */
    void setCatchingUp(boolean enabled) {
        catchingUp = enabled;
    }

    /** Records the progress of a node that is following. */
    void record(NodeId id, Sample sample) {
        followers.values().removeIf(follower -> follower.isOlderThan(FOLLOWER_TTL, sample.nanos()));
        followers.computeIfAbsent(id, _ -> new Follower(id, sample)).record(sample);
    }

    /** Forgets a node that has stopped following. */
    void remove(NodeId id) {
        followers.remove(id);
    }

    /** Forgets all followers, because this node does not lead. */
    void clear() {
        followers.clear();
    }

    /** Returns the lowest limit of all followers, or empty if the leader may commit at any rate. */
    Optional<Limit> limit(long nowNanos) {
        return followers.values().stream()
                .filter(follower -> !follower.isOlderThan(LIMIT_TTL, nowNanos))
                .flatMap(follower -> follower.limit.stream())
                .min(Comparator.comparingDouble(Limit::commitsPerSecond));
    }

    private final class Follower {
        private final NodeId id;
        private Sample last;
        private long lastProgressNanos;
        private long warmUpEndNanos;
        private double exemptBacklog;
        private Rates rates = new Rates();
        private Optional<Limit> limit = Optional.empty();

        Follower(NodeId id, Sample first) {
            this.id = id;
            this.last = first;
            this.lastProgressNanos = first.nanos();
            this.warmUpEndNanos = first.nanos() + WARM_UP.toNanos();
            this.exemptBacklog = first.backlog();
        }

        boolean isOlderThan(Duration age, long nowNanos) {
            return nowNanos - last.nanos() >= age.toNanos();
        }

        void record(Sample sample) {
            long now = sample.nanos();
            if (!isOlderThan(MIN_SAMPLE_INTERVAL, now)) {
                return;
            }
            if (isOlderThan(LIMIT_TTL, now)) { // The follower was unreachable.
                exemptGrowth(sample);
                lastProgressNanos = now;
            } else if (sample.appliedSeq() >= last.committedSeq()) { // The follower keeps up.
                warmUpEndNanos = now;
                lastProgressNanos = now;
                exemptBacklog = 0;
                rates = new Rates();
                limit = Optional.empty();
            } else if (sample.appliedSeq() > last.appliedSeq()) {
                boolean wasStalled = last.nanos() - lastProgressNanos >= STALL_TIMEOUT.toNanos();
                if (wasStalled || (now - warmUpEndNanos < 0 && !catchingUp)) {
                    exemptGrowth(sample);
                } else {
                    measure(sample);
                }
                lastProgressNanos = now;
            } else if (now - lastProgressNanos >= STALL_TIMEOUT.toNanos()) {
                exemptGrowth(sample);
            } else {
                return; // A later sample shows whether the applier has stalled.
            }
            exemptBacklog = Math.min(exemptBacklog, (double) sample.backlog());
            last = sample;
        }

        private void exemptGrowth(Sample sample) {
            exemptBacklog += Math.max(0, sample.backlog() - last.backlog());
            limit = Optional.empty();
        }

        private void measure(Sample sample) {
            rates.add(last, sample, limit.isPresent());
            double applyRate = rates.applyRate();
            if (applyRate < MIN_HEALTHY_SHARE * rates.unthrottledRate) {
                exemptGrowth(sample);
                return;
            }
            double lagSeconds = Math.max(0, sample.backlog() - exemptBacklog) / applyRate;
            double factor = catchingUp ? MIN_FACTOR : maxLag.toMillis() / 1000.0 / lagSeconds;
            if (factor > MAX_FACTOR || rates.measuredSeconds < MIN_MEASURED_SECONDS) {
                limit = Optional.empty();
                return;
            }
            limit = Optional.of(new Limit(id, applyRate * Math.max(MIN_FACTOR, factor)));
            exemptBacklog = Math.max(0, exemptBacklog - REPAYMENT_SHARE * (sample.appliedSeq() - last.appliedSeq()));
        }
    }

    /**
     * Moving averages in transactions per second, since a follower fell behind. Only an applier with a backlog shows
     * how fast it can be.
     */
    private static final class Rates {
        private double measuredSeconds;
        private double weightedSeconds;
        private double weightedApplied;
        private double weightedCommitted;
        private double unthrottledRate;

        void add(Sample from, Sample to, boolean throttled) {
            double seconds = (to.nanos() - from.nanos()) / 1e9;
            double decay = Math.exp(-seconds / SMOOTHING_SECONDS);
            measuredSeconds += seconds;
            weightedSeconds = weightedSeconds * decay + seconds;
            weightedApplied = weightedApplied * decay + (to.appliedSeq() - from.appliedSeq());
            weightedCommitted = weightedCommitted * decay + (to.committedSeq() - from.committedSeq());
            unthrottledRate = Math.max(throttled ? unthrottledRate : 0, weightedCommitted / weightedSeconds);
        }

        double applyRate() {
            return weightedApplied / weightedSeconds;
        }
    }
}
