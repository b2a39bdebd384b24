package io.shareddb.proxy.mysql.client;

import io.shareddb.proxy.mysql.cluster.CommittedHistory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * How far reads on this node have to see, and how far its engine is known to be: what one session has found out, the
 * others need not ask again. Thread-safe, never blocks.
 */
public final class ReadProgress {
    /** For so long after a wait in vain the engine's own lag decides whether it is worth waiting again. */
    private static final Duration MISS_COUNTS = Duration.ofSeconds(10);

    /** How a wait for the engine ended. */
    public enum Outcome {
        APPLIED,
        /** The engine needed longer than a read may wait. */
        TIMED_OUT,
        /** The connection that asked was lost. */
        UNKNOWN
    }

    /** One session's wait, which others may join. */
    public final class Wait {
        private final long seq;
        private final int engine;
        private final CompletableFuture<Outcome> end = new CompletableFuture<>();

        private Wait(long seq, int engine) {
            this.seq = seq;
            this.engine = engine;
        }

        /** Tells those that joined. */
        public void end(Outcome outcome) {
            ended(this, outcome);
            end.complete(outcome);
        }
    }

    private final CommittedHistory history;
    private final Duration limit;
    private final AtomicLong seenSeq = new AtomicLong();
    private volatile long appliedSeq;
    private volatile long missedSeq; // the engine did not reach it in time

    private int engines; // counts; with the rest guarded by this, as changes of the two above are: waits of an earlier
    // engine do not count
    private long missedNanos;
    private @Nullable Wait current;

    /** @param limit how long a read may wait for the engine */
    public ReadProgress(CommittedHistory history, Duration limit) {
        this.history = history;
        this.limit = limit;
    }

    /** A session has committed that transaction, or read at the leader when it was the last one. */
    public void seen(long seq) {
        if (seq > seenSeq.get()) {
            seenSeq.accumulateAndGet(seq, Math::max);
        }
    }

    /**
     * The last transaction that any session of this node was told of; this node's log may not know yet that it is
     * committed.
     */
    public long seenSeq() {
        return seenSeq.get();
    }

    /** Whether this node's engine has applied the transaction {@code seq}, as far as that is known. */
    public boolean isApplied(long seq) {
        return seq <= appliedSeq || seq <= history.appliedSeq();
    }

    /** Whether the engine is known to need longer for what it has not applied yet than a read may wait. */
    public boolean isFarBehind() {
        long missed = missedSeq;
        if (missed == 0) {
            return false;
        }
        if (!isApplied(missed)) {
            return true;
        }
        synchronized (this) {
            if (System.nanoTime() - missedNanos > MISS_COUNTS.toNanos()) {
                missedSeq = 0;
                return false;
            }
        }
        return history.lag().compareTo(limit) > 0;
    }

    /** The end of another session's wait for {@code seq} or more; empty if there is none. Completes on any thread. */
    public synchronized Optional<CompletionStage<Outcome>> join(long seq) {
        Wait running = current;
        return running == null || running.seq < seq ? Optional.empty() : Optional.of(running.end);
    }

    /** A session waits until the engine has applied {@code seq}; it must say how that ended. */
    public synchronized Wait begin(long seq) {
        Wait begun = new Wait(seq, engines);
        current = begun;
        return begun;
    }

    private synchronized void ended(Wait wait, Outcome outcome) {
        if (current == wait) {
            current = null;
        }
        if (wait.engine != engines) {
            return;
        }
        if (outcome == Outcome.APPLIED) {
            appliedSeq = Math.max(appliedSeq, wait.seq);
        } else if (outcome == Outcome.TIMED_OUT) {
            missedSeq = Math.max(missedSeq, wait.seq);
            missedNanos = System.nanoTime();
        }
    }

    /** This node's log did not have the transaction {@code seq} in time, so the engine cannot have it either. */
    public void logTimedOut(long seq) {
        if (seq > seenSeq()) {
            return; // a client's own token, which may be of another cluster
        }
        synchronized (this) {
            missedSeq = Math.max(missedSeq, seq);
            missedNanos = System.nanoTime();
        }
    }

    /** The engine may have ended, and be filled anew: nothing is known of what it has applied. */
    public synchronized void engineLost() {
        engines++;
        appliedSeq = 0;
        missedSeq = 0;
    }
}
