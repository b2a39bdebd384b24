package io.shareddb.proxy.mysql.client;

import io.shareddb.proxy.CommittedHistory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks two sequence numbers: the one that reads on this node must see, and the one that the local engine is known to
 * have applied. Sessions share this information, so that they need not each query the engine. Thread-safe, never
 * blocks.
 */
public final class AppliedWatermark {
    /** For this long after a timed-out wait, the engine's lag decides whether another wait is worthwhile. */
    private static final Duration LAG_CHECK_WINDOW = Duration.ofSeconds(10);

    /** The result of a wait for the engine. */
    public enum Outcome {
        APPLIED,
        /** The engine did not catch up within the read timeout. */
        TIMED_OUT,
        /** The backend that was waiting was lost. */
        UNKNOWN
    }

    /** One session's wait for the engine, which other sessions may join. */
    public final class Wait {
        private final long seq;
        private final int generation;
        private final CompletableFuture<Outcome> completion = new CompletableFuture<>();

        private Wait(long seq, int generation) {
            this.seq = seq;
            this.generation = generation;
        }

        /** Records the outcome and notifies the sessions that joined. */
        public void complete(Outcome outcome) {
            onWaitCompleted(this, outcome);
            completion.complete(outcome);
        }
    }

    private final CommittedHistory history;
    private final Duration readTimeout;
    private final AtomicLong seenSeq = new AtomicLong();
    private volatile long appliedSeq;
    private volatile long timedOutSeq; // The engine did not reach this sequence number in time.

    private int engineGeneration; // Guarded by this, like the fields below and writes to the two above.
    // Waits from an earlier generation are ignored.
    private long timedOutNanos;
    private @Nullable Wait current;

    /**
     * Creates a watermark at sequence number 0.
     *
     * @param readTimeout how long a read may wait for the engine
     */
    public AppliedWatermark(CommittedHistory history, Duration readTimeout) {
        this.history = history;
        this.readTimeout = readTimeout;
    }

    /**
     * Records that a session has committed the transaction {@code seq}, or has read from the leader while {@code seq}
     * was the latest transaction.
     */
    public void recordSeen(long seq) {
        if (seq > seenSeq.get()) {
            seenSeq.accumulateAndGet(seq, Math::max);
        }
    }

    /**
     * Returns the latest transaction that any session of this node has seen. This node's log may not know yet that it
     * is committed.
     */
    public long seenSeq() {
        return seenSeq.get();
    }

    /** Returns whether this node's engine is known to have applied the transaction {@code seq}. */
    public boolean isApplied(long seq) {
        return seq <= appliedSeq || seq <= history.appliedSeq();
    }

    /** Returns whether the engine is known to need longer to catch up than a read may wait. */
    public boolean isFarBehind() {
        long timedOut = timedOutSeq;
        if (timedOut == 0) {
            return false;
        }
        if (!isApplied(timedOut)) {
            return true;
        }
        synchronized (this) {
            if (System.nanoTime() - timedOutNanos > LAG_CHECK_WINDOW.toNanos()) {
                timedOutSeq = 0;
                return false;
            }
        }
        return history.lag().compareTo(readTimeout) > 0;
    }

    /**
     * Joins another session's wait for {@code seq} or a later transaction. Returns empty if there is no such wait. The
     * stage completes on any thread.
     */
    public synchronized Optional<CompletionStage<Outcome>> join(long seq) {
        Wait running = current;
        return running == null || running.seq < seq ? Optional.empty() : Optional.of(running.completion);
    }

    /**
     * Registers a session's wait for the engine to apply {@code seq}. The caller must call {@link Wait#complete} on the
     * result.
     */
    public synchronized Wait begin(long seq) {
        Wait wait = new Wait(seq, engineGeneration);
        current = wait;
        return wait;
    }

    private synchronized void onWaitCompleted(Wait wait, Outcome outcome) {
        if (current == wait) {
            current = null;
        }
        if (wait.generation != engineGeneration) {
            return;
        }
        if (outcome == Outcome.APPLIED) {
            appliedSeq = Math.max(appliedSeq, wait.seq);
        } else if (outcome == Outcome.TIMED_OUT) {
            timedOutSeq = Math.max(timedOutSeq, wait.seq);
            timedOutNanos = System.nanoTime();
        }
    }

    /**
     * Records that this node's log did not receive the transaction {@code seq} in time, so the engine cannot have it
     * either.
     */
    public void recordLogTimeout(long seq) {
        if (seq > seenSeq()) {
            return; // The value is a client's own token, which may come from another cluster.
        }
        synchronized (this) {
            timedOutSeq = Math.max(timedOutSeq, seq);
            timedOutNanos = System.nanoTime();
        }
    }

    /** Discards the engine's known progress, because the engine may have stopped and may be reseeded. */
    public synchronized void engineLost() {
        engineGeneration++;
        appliedSeq = 0;
        timedOutSeq = 0;
    }
}
