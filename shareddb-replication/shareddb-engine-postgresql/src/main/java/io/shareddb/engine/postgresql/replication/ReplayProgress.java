package io.shareddb.engine.postgresql.replication;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.postgresql.wal.WalPosition;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** The position that a standby has replayed, and the readers that wait for it. Thread-safe. */
public final class ReplayProgress {
    @SuppressWarnings("UndefinedEquals") // A CompletableFuture equals only itself.
    private final Map<CompletableFuture<Void>, WalPosition> waiters = new ConcurrentHashMap<>();

    private final AtomicLong catalogLsn;
    private volatile WalPosition position;
    private volatile boolean following;

    ReplayProgress(WalPosition position) {
        this.position = position;
        this.catalogLsn = new AtomicLong(position.lsn());
    }

    public WalPosition position() {
        return position;
    }

    /** Implements {@link io.shareddb.engine.postgresql.server.PostgresServer#catalogVersion}. */
    public long catalogVersion() {
        return Math.min(position.lsn(), catalogLsn.get());
    }

    /** Records a commit that may change a catalog, before the standby receives it. */
    void onCatalogChange(long endLsn) {
        catalogLsn.accumulateAndGet(endLsn, Math::max);
    }

    public boolean isFollowing() {
        return following;
    }

    /** Returns whether the standby follows the history and has reached {@code target}. */
    public boolean hasReplayed(WalPosition target) {
        return following && position.contains(target);
    }

    /** Returns a future that completes once {@link #hasReplayed} holds, and fails if the standby does not follow. */
    @SuppressWarnings("CollectionUndefinedEquality") // Each waiter is its own key.
    public CompletableFuture<Void> whenReplayed(WalPosition target) {
        CompletableFuture<Void> waiter = new CompletableFuture<>();
        waiters.put(waiter, target);
        var _ = waiter.whenComplete((result, failure) -> waiters.remove(waiter));
        notifyIfDue(waiter, target);
        return waiter;
    }

    /** Returns whether {@link #hasReplayed} holds within {@code timeout}. Waits only while the standby follows. */
    public boolean await(WalPosition target, Duration timeout) throws InterruptedException {
        CompletableFuture<Void> waiter = whenReplayed(target);
        try {
            waiter.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } finally {
            waiter.cancel(false);
        }
    }

    void advance(WalPosition reported) {
        synchronized (this) {
            if (position.contains(reported)) {
                return;
            }
            position = reported;
        }
        waiters.forEach(this::notifyIfDue);
    }

    void setFollowing(boolean value) {
        following = value;
        waiters.forEach(this::notifyIfDue);
    }

    private void notifyIfDue(CompletableFuture<Void> waiter, WalPosition target) {
        if (!following) {
            waiter.completeExceptionally(new EngineException("the engine does not follow"));
        } else if (position.contains(target)) {
            waiter.complete(null);
        }
    }
}
