package io.shareddb.log.history;

import io.shareddb.log.position.TransactionId;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the futures that wait for an id to commit, and the most recently committed ids. Thread-safe, but only the
 * log thread may call {@link #onCommitted} and {@link #abortAll}.
 */
final class CommitWaiters {
    private static final int MAX_RECENT = 1 << 16;

    private final Map<TransactionId, CompletableFuture<Boolean>> pending = new ConcurrentHashMap<>();
    private final Map<TransactionId, Long> recent = new ConcurrentHashMap<>();
    private final Queue<TransactionId> commitOrder = new ArrayDeque<>();
    private volatile @Nullable TransactionId oldest;

    /** Returns whether {@code transactionId} is one of the last 65,536 committed transactions. */
    boolean isRecent(TransactionId transactionId) {
        return recent.containsKey(transactionId);
    }

    /** Returns the sequence number of a recent transaction, or 0 if {@code transactionId} is not recent. */
    long seqOf(TransactionId transactionId) {
        return recent.getOrDefault(transactionId, 0L);
    }

    /** Returns the oldest recent id, or empty if no id has been evicted yet. */
    Optional<TransactionId> oldest() {
        return Optional.ofNullable(oldest);
    }

    /**
     * Returns a future that completes with true on the next {@link #onCommitted} of this id, or with false on the
     * next {@link #abortAll}.
     */
    CompletableFuture<Boolean> whenCommitted(TransactionId transactionId) {
        return pending.computeIfAbsent(transactionId, key -> new CompletableFuture<>());
    }

    /** Removes the future that waits for {@code transactionId}, if any, and completes it with {@code result}. */
    void complete(TransactionId transactionId, boolean result) {
        CompletableFuture<Boolean> future = pending.remove(transactionId);
        if (future != null) {
            future.complete(result);
        }
    }

    void onCommitted(TransactionId transactionId, long seq) {
        if (recent.put(transactionId, seq) == null) {
            commitOrder.add(transactionId);
            if (commitOrder.size() > MAX_RECENT) {
                recent.remove(commitOrder.remove());
                oldest = commitOrder.element();
            }
        }
        if (!pending.isEmpty()) {
            complete(transactionId, true);
        }
    }

    /** Completes all pending futures with false. */
    void abortAll() {
        pending.keySet().forEach(transactionId -> complete(transactionId, false));
    }
}
