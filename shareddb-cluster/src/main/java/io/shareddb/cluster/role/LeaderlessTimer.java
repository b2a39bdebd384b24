package io.shareddb.cluster.role;

import io.shareddb.engine.role.RoleView;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Tracks how long this node has been without a known leader, based on its role updates. Thread-safe. */
public final class LeaderlessTimer implements Consumer<RoleView> {
    private final LongSupplier nanoTime;
    private volatile @Nullable Long sinceNanos;

    /**
     * Creates a tracker that starts without a known leader.
     *
     * @param nanoTime a monotonic clock, in nanoseconds
     */
    public LeaderlessTimer(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.sinceNanos = nanoTime.getAsLong();
    }

    /** Handles a role update. Must be called from a single thread. */
    @Override
    public void accept(RoleView view) {
        if (view.leader().isPresent()) {
            sinceNanos = null;
        } else if (sinceNanos == null) {
            sinceNanos = nanoTime.getAsLong();
        }
    }

    /** Returns how long no leader has been known, or empty while one is known. */
    public Optional<Duration> duration() {
        Long since = sinceNanos;
        return since == null ? Optional.empty() : Optional.of(Duration.ofNanos(nanoTime.getAsLong() - since));
    }
}
