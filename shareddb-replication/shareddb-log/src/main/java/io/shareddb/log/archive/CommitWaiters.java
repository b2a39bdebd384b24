package io.shareddb.log.archive;

import io.shareddb.log.position.TransactionId;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the futures that wait for a GTID to commit, and the most recently committed GTIDs. Thread-safe, but only the
 * log thread may call {@link #onCommitted} and {@link #abortAll}.
 */
final class CommitWaiters {
    private static final int MAX_RECENT = 1 << 16;

    private final Map<TransactionId, CompletableFuture<Boolean>> pending = new ConcurrentHashMap<>();
    private final Map<TransactionId, Long> recent = new ConcurrentHashMap<>();
    private final Queue<TransactionId> commitOrder = new ArrayDeque<>();
    private volatile @Nullable TransactionId oldest;

    /** Returns whether {@code gtid} is one of the last 65,536 committed transactions. */
    boolean isRecent(TransactionId gtid) {
        return recent.containsKey(gtid);
    }

    /** Returns the sequence number of a recent transaction, or 0 if {@code gtid} is not recent. */
    long seqOf(TransactionId gtid) {
        return recent.getOrDefault(gtid, 0L);
    }

    /** Returns the oldest recent GTID, or empty if no GTID has been evicted yet. */
    Optional<TransactionId> oldest() {
        return Optional.ofNullable(oldest);
    }

    /**
     * Returns a future that completes with true on the next {@link #onCommitted} of this GTID, or with false on the
     * next {@link #abortAll}.
     */
    CompletableFuture<Boolean> whenCommitted(TransactionId gtid) {
        return pending.computeIfAbsent(gtid, key -> new CompletableFuture<>());
    }

    /** Removes the future that waits for {@code gtid}, if any, and completes it with {@code result}. */
    void complete(TransactionId gtid, boolean result) {
        CompletableFuture<Boolean> future = pending.remove(gtid);
        if (future != null) {
            future.complete(result);
        }
    }

    void onCommitted(TransactionId gtid, long seq) {
        if (recent.put(gtid, seq) == null) {
            commitOrder.add(gtid);
            if (commitOrder.size() > MAX_RECENT) {
                recent.remove(commitOrder.remove());
                oldest = commitOrder.element();
            }
        }
        if (!pending.isEmpty()) {
            complete(gtid, true);
        }
    }

    /** Completes all pending futures with false. */
    void abortAll() {
        pending.keySet().forEach(gtid -> complete(gtid, false));
    }
}
