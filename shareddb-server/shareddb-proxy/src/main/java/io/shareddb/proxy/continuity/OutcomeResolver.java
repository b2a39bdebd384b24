package io.shareddb.proxy.continuity;

import io.shareddb.engine.history.outcome.CommitTrace;
import io.shareddb.engine.history.outcome.CommitTrace.Proof;
import io.shareddb.engine.history.outcome.EpochGeneration;
import io.shareddb.engine.history.outcome.WriteFence;
import io.shareddb.log.ReadDemand;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import io.shareddb.proxy.Topology;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches this node's log for transactions that the leader has not answered. Thread-safe. Its one thread reads the
 * log, is never interrupted, and exists only during searches. Each session has at most two searches.
 *
 * <p>A transaction is absent only if the search has reached the {@link WriteFence} of a later generation. An election
 * is no such proof, because a re-elected leader first appends the transactions that only its engine has.
 */
public final class OutcomeResolver implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OutcomeResolver.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final Duration FENCE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration MAX_TURN = Duration.ofMillis(20);

    /** A leader that still accepts writes this long after the loss of a connection has not caused that loss. */
    private static final Duration SURVIVAL = Duration.ofSeconds(1);

    private final Topology cluster;
    private final ScheduledThreadPoolExecutor executor;
    private final LongSupplier nanoTime;
    private CompletableFuture<?> fenceRequest = CompletableFuture.completedFuture(null); // Confined to the thread.
    private long fenceRequestNanos;
    private volatile @Nullable DatedFence latest;

    /**
     * The result of a search.
     *
     * @param seq the sequence number of a committed transaction, and otherwise 0
     */
    public record Finding(Proof proof, long seq) {
        public static Finding of(Proof proof) {
            return new Finding(proof, 0);
        }
    }

    private record DatedFence(WriteFence fence, long requestNanos) {}

    public OutcomeResolver(Topology cluster) {
        this(cluster, new ScheduledThreadPoolExecutor(1, DaemonThreads.factory("proxy-outcomes")), System::nanoTime);
    }

    /** Creates a resolver that owns {@code executor}, which must have one thread. */
    public OutcomeResolver(Topology cluster, ScheduledThreadPoolExecutor executor, LongSupplier nanoTime) {
        this.cluster = cluster;
        this.executor = executor;
        this.nanoTime = nanoTime;
        this.fenceRequestNanos = nanoTime.getAsLong();
        executor.setKeepAliveTime(1, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
    }

    /** Starts a search that lasts at most about {@code timeout}. The stage never fails, and completes on any thread. */
    public CompletionStage<Finding> resolve(CommitTrace trace, Duration timeout) {
        Search search = new Search(trace, timeout);
        search.schedule(Duration.ZERO);
        return search.result;
    }

    /**
     * Returns whether the end of {@code generation} explains a connection that has just been lost. The caller must ask
     * at once, because a later failover must not revive a transaction that the engine has ended.
     */
    public CompletionStage<Boolean> hasEnded(EpochGeneration generation, Duration timeout) {
        return resolve(new CommitTrace(cluster.history().committedSeq(), generation, any -> Proof.ABSENT), timeout)
                .thenApply(finding -> finding.proof() == Proof.ABSENT);
    }

    /** Asks the leader for a fence on behalf of all searches, unless a request is pending or has just been sent. */
    private void requestFence() {
        long now = nanoTime.getAsLong();
        if (fenceRequest.isDone() && now - fenceRequestNanos >= POLL_INTERVAL.toNanos()) {
            fenceRequestNanos = now;
            fenceRequest = cluster.writeFence()
                    .thenAccept(fence -> latest = new DatedFence(fence, now))
                    .toCompletableFuture()
                    .orTimeout(FENCE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private final class Search {
        private final CommitTrace trace;
        private final Duration timeout;
        private final long startNanos = nanoTime.getAsLong();
        private final CompletableFuture<Finding> result = new CompletableFuture<>();
        private long examinedSeq;
        private long fenceSeq = Long.MAX_VALUE;
        private Proof absence = Proof.ABSENT;

        Search(CommitTrace trace, Duration timeout) {
            this.trace = trace;
            this.timeout = timeout;
            this.examinedSeq = trace.afterSeq();
        }

        void schedule(Duration delay) {
            try {
                var _ = executor.schedule(this::takeTurn, delay.toNanos(), TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                result.complete(Finding.of(Proof.MISSING));
            }
        }

        private void takeTurn() {
            try {
                LogHistory history = cluster.transactions().orElseThrow();
                findFence();
                history.expedite(ReadDemand.WAITING);
                long lastSeq = Math.min(fenceSeq, history.committed().seq());
                examine(history, lastSeq);
                if (examinedSeq >= fenceSeq) {
                    result.complete(Finding.of(absence));
                } else if (nanoTime.getAsLong() - startNanos >= timeout.toNanos()) {
                    result.complete(Finding.of(Proof.MISSING));
                } else if (!result.isDone()) {
                    schedule(examinedSeq < lastSeq ? Duration.ZERO : POLL_INTERVAL);
                }
            } catch (InterruptedException | RuntimeException e) {
                log.info("cannot search the log after transaction {}: {}", examinedSeq, FailureText.of(e));
                result.complete(Finding.of(Proof.MISSING));
            }
        }

        private void findFence() {
            if (fenceSeq < Long.MAX_VALUE) {
                return;
            }
            DatedFence known = latest;
            if (known != null
                    && known.requestNanos() - startNanos >= 0
                    && known.fence().generation().follows(trace.generation())) {
                fenceSeq = known.fence().seq();
            } else if (known != null && known.requestNanos() - startNanos >= SURVIVAL.toNanos()) {
                fenceSeq = known.fence().seq();
                absence = Proof.MISSING;
            } else {
                requestFence();
            }
        }

        private void examine(LogHistory history, long lastSeq) throws InterruptedException {
            if (examinedSeq >= lastSeq) {
                return;
            }
            try (TransactionCursor cursor = history.read(examinedSeq + 1)) {
                long turnNanos = nanoTime.getAsLong();
                do {
                    TransactionRecord transaction = cursor.next(READ_TIMEOUT);
                    if (transaction == null || transaction.seq() != examinedSeq + 1) {
                        throw new IllegalStateException("the log lacks the next transaction");
                    }
                    Proof proof = trace.examiner().apply(transaction);
                    if (proof == Proof.COMMITTED) {
                        result.complete(new Finding(proof, transaction.seq()));
                        return;
                    }
                    absence = proof == Proof.ABSENT ? absence : proof;
                } while (++examinedSeq < lastSeq && nanoTime.getAsLong() - turnNanos < MAX_TURN.toNanos());
            }
        }
    }

    /** Ends all searches without a proof. */
    @Override
    public void close() {
        executor.shutdown();
    }
}
