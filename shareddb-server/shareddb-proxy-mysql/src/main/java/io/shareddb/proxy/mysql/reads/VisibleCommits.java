package io.shareddb.proxy.mysql.reads;

import io.netty.channel.EventLoop;
import io.shareddb.log.io.FailureText;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which commits the leader's engine shows to its readers. The engine learns of a commit at the same time as the
 * followers, so a follower can show it first. Thread-safe.
 *
 * <p>The engine commits in the order of the history, so each OK proves all earlier commits. A commit whose OK the proxy
 * does not see, such as one of a scheduled event, needs a query.
 */
public final class VisibleCommits {
    private static final Logger log = LoggerFactory.getLogger(VisibleCommits.class);

    /** The time for which a read waits for an OK before the engine is asked. */
    private static final Duration QUERY_DELAY = Duration.ofMillis(5);

    private final LongSupplier query;
    private final Executor executor;
    private final AtomicBoolean querying = new AtomicBoolean();
    private final NavigableMap<Long, CompletableFuture<Void>> waiters = new TreeMap<>(); // Guarded by this.
    private volatile long visibleSeq; // Written under this.

    /** @param query blocks until the engine shows all commits, and returns the last one that it has waited for */
    VisibleCommits(LongSupplier query, Executor executor) {
        this.query = query;
        this.executor = executor;
    }

    public boolean isVisible(long seq) {
        return seq <= visibleSeq;
    }

    /** Records that the engine has finished the commit of transaction {@code seq}. */
    public void advanceTo(long seq) {
        if (isVisible(seq)) {
            return;
        }
        synchronized (this) {
            visibleSeq = Math.max(visibleSeq, seq);
            if (waiters.isEmpty()) {
                return;
            }
        }
        wake(seq);
    }

    private void wake(long upToSeq) {
        List<CompletableFuture<Void>> due;
        synchronized (this) {
            due = List.copyOf(waiters.headMap(upToSeq, true).values());
            waiters.headMap(upToSeq, true).clear();
        }
        due.forEach(waiter -> waiter.complete(null));
    }

    /** Returns a stage that completes on any thread, when the caller should check {@link #isVisible} again. */
    public synchronized CompletionStage<Void> awaitProgress(long seq, EventLoop loop) {
        if (isVisible(seq)) {
            return CompletableFuture.completedFuture(null);
        }
        return waiters.computeIfAbsent(seq, _ -> {
            var timer = loop.schedule(() -> askEngine(seq), QUERY_DELAY.toNanos(), TimeUnit.NANOSECONDS);
            CompletableFuture<Void> waiter = new CompletableFuture<>();
            var unusedCleanup = waiter.thenRun(() -> timer.cancel(false));
            return waiter;
        });
    }

    private void askEngine(long seq) {
        if (!querying.compareAndSet(false, true)) {
            wake(seq); // The running query may not cover this commit, and it may hang.
            return;
        }
        executor.execute(() -> {
            try {
                advanceTo(query.getAsLong());
            } catch (RuntimeException e) {
                log.debug("cannot ask the engine for its visible commits: {}", FailureText.of(e));
            } finally {
                querying.set(false);
                wake(seq);
            }
        });
    }
}
