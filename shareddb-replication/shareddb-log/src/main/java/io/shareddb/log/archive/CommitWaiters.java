package io.shareddb.log.archive;

import io.shareddb.log.position.Gtid;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the futures that wait for a GTID to commit, and the most recently committed GTIDs. Thread-safe, but only the
 * log thread may call {@link #committed} and {@link #end}.
 */
final class CommitWaiters {
    private static final int REMEMBERED = 1 << 16;

    private final Map<Gtid, CompletableFuture<Boolean>> waiting = new ConcurrentHashMap<>();
    private final Map<Gtid, Long> recent = new ConcurrentHashMap<>();
    private final Queue<Gtid> order = new ArrayDeque<>();
    private volatile @Nullable Gtid oldest;

    /** Returns whether {@code gtid} is one of the last 65,536 committed transactions. */
    boolean isRecent(Gtid gtid) {
        return recent.containsKey(gtid);
    }

    /** Returns the sequence number of a recent transaction, or 0 if {@code gtid} is not recent. */
    long seqOf(Gtid gtid) {
        return recent.getOrDefault(gtid, 0L);
    }

    /** Returns the oldest recent GTID, or empty if no GTID has been evicted yet. */
    Optional<Gtid> oldest() {
        return Optional.ofNullable(oldest);
    }

    /**
     * Returns a future that completes with true on the next {@link #committed} of this GTID, or with false on the next
     * {@link #end}.
     */
    CompletableFuture<Boolean> waitFor(Gtid gtid) {
        return waiting.computeIfAbsent(gtid, key -> new CompletableFuture<>());
    }

    /** Removes the future that waits for {@code gtid}, if any, and completes it with {@code result}. */
    void answer(Gtid gtid, boolean result) {
        CompletableFuture<Boolean> future = waiting.remove(gtid);
        if (future != null) {
            future.complete(result);
        }
    }

    void committed(Gtid gtid, long seq) {
        if (recent.put(gtid, seq) == null) {
            order.add(gtid);
            if (order.size() > REMEMBERED) {
                recent.remove(order.remove());
                oldest = order.element();
            }
        }
        if (!waiting.isEmpty()) {
            answer(gtid, true);
        }
    }

    /** Completes all pending futures with false. */
    void end() {
        waiting.keySet().forEach(gtid -> answer(gtid, false));
    }
}
