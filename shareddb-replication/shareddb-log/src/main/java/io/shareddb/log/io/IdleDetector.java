package io.shareddb.log.io;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Detects that a node has had nothing to do for a while, so that its {@linkplain RepeatedTask periodic tasks} can run
 * less often. The next activity resumes them at once. Thread-safe.
 */
public final class IdleDetector {
    private static final Duration IDLE_AFTER = Duration.ofSeconds(10);
    private static final Duration IDLE_DELAY = Duration.ofSeconds(4);

    private final LongSupplier nanoTime;
    private final long createdNanos;
    private final Duration idleAfter;
    private final Duration idleDelay;
    private final Set<Runnable> sleepers = new LinkedHashSet<>(); // guarded by this; at most one for each task

    private volatile boolean active = true; // Whether there was activity since the last check.
    private long quietSinceNanos; // guarded by this

    /** Creates a detector that considers a node idle after 10 s without activity, and then runs tasks every 4 s. */
    public IdleDetector() {
        this(System::nanoTime);
    }

    /** Creates the same detector on another monotonic clock, which counts nanoseconds. */
    public IdleDetector(LongSupplier nanoTime) {
        this(nanoTime, IDLE_AFTER, IDLE_DELAY);
    }

    IdleDetector(LongSupplier nanoTime, Duration idleAfter, Duration idleDelay) {
        this.nanoTime = nanoTime;
        this.createdNanos = nanoTime.getAsLong();
        this.idleAfter = idleAfter;
        this.idleDelay = idleDelay;
    }

    /** Records activity. On a busy node, this method only reads a field, so it may be called for each commit. */
    public void recordActivity() {
        if (active) {
            return;
        }
        List<Runnable> woken;
        synchronized (this) {
            active = true;
            woken = List.copyOf(sleepers);
            sleepers.clear();
        }
        woken.forEach(Runnable::run);
    }

    /** Returns the time until the tasks of an idle node run next. They run together, so a thread wakes only once. */
    Duration idleDelay() {
        return idleDelay.minusNanos((nanoTime.getAsLong() - createdNanos) % idleDelay.toNanos());
    }

    /**
     * Returns whether the node is idle. If it is, the thread that records the next activity runs {@code wake}.
     *
     * @param wake must not block; a task must pass the same instance each time
     */
    public synchronized boolean trySleep(Runnable wake) {
        long now = nanoTime.getAsLong();
        if (active) {
            active = false;
            quietSinceNanos = now;
            return false;
        }
        if (now - quietSinceNanos < idleAfter.toNanos()) {
            return false;
        }
        sleepers.add(wake);
        return true;
    }
}
