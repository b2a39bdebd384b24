package io.shareddb.engine.history.outcome;

import io.shareddb.engine.history.changes.CommitMarker;
import io.shareddb.engine.history.search.TransactionHistory;
import io.shareddb.log.NodeId;
import io.shareddb.log.history.LogHistory;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Issues commit tokens on the leader, and resolves the tokens of any leader. Thread-safe and non-blocking.
 *
 * <p>A transaction is committed if the log contains its {@link CommitMarker}. It is rolled back if the marker is
 * missing and can no longer reach the log. The marker can no longer reach the log if the transaction belongs to an
 * earlier {@link EpochGeneration}, was ended by its local session, or was revoked before {@code COMMIT}. These
 * conditions are evaluated before the log is searched.
 */
public final class CommitOutcomes {
    private static final Logger log = LoggerFactory.getLogger(CommitOutcomes.class);
    private static final int MARKER_BYTES = 16;
    private static final int MAX_TRACKED_TRANSACTIONS = 20_000;
    private static final int MAX_RESUMABLE_SEARCHES = 1_000;
    private static final int BARRIER_TIMEOUT_SECONDS = 2;

    private final NodeId localNode;
    private final LogHistory history;
    private final TransactionHistory transactions;
    private final Leader leader;
    private final Executor searchExecutor;
    private final SecureRandom random = new SecureRandom();
    private final Map<TransactionToken, TrackedTransaction> tracked = new ConcurrentHashMap<>();

    /** The sequence number at which each timed-out search resumes. */
    private final Map<TransactionToken, Long> resumeSeqs = new ConcurrentHashMap<>();

    /**
     * The leader state of this node. Neither supplier blocks.
     *
     * @param writableEpoch supplies the epoch in which this node accepts writes, or 0 if it does not
     * @param readBarrier supplies the last sequence number of the history, once a quorum has confirmed the leadership
     */
    public record Leader(LongSupplier writableEpoch, Supplier<CompletionStage<Long>> readBarrier) {}

    /** Creates an instance. The threads of {@code searchExecutor} read the log, and must not be interrupted. */
    public CommitOutcomes(
            NodeId localNode,
            LogHistory history,
            TransactionHistory transactions,
            Leader leader,
            Executor searchExecutor) {
        this.localNode = localNode;
        this.history = history;
        this.transactions = transactions;
        this.leader = leader;
        this.searchExecutor = searchExecutor;
    }

    /**
     * Issues a token for a transaction that is open on this node's engine.
     *
     * @param epoch the epoch in which the transaction began
     * @param rollBack called on any thread if the transaction is revoked; must not block
     * @return the tracked transaction, or empty if too many transactions are undecided
     */
    public Optional<TrackedTransaction> track(long epoch, Consumer<TrackedTransaction> rollBack) {
        if (tracked.size() >= MAX_TRACKED_TRANSACTIONS) {
            writableGeneration()
                    .ifPresent(generation -> tracked.values().forEach(transaction -> transaction.expire(generation)));
            return Optional.empty();
        }
        byte[] id = new byte[MARKER_BYTES];
        random.nextBytes(id);
        TransactionToken token = TransactionToken.of(
                localNode,
                epoch,
                transactions.lastSeq(),
                new CommitMarker(HexFormat.of().formatHex(id)));
        TrackedTransaction transaction = new TrackedTransaction(token, history, rollBack, () -> tracked.remove(token));
        tracked.put(token, transaction);
        return Optional.of(transaction);
    }

    private Optional<EpochGeneration> writableGeneration() {
        // Read first: writes stop before a new generation.
        EpochGeneration generation = EpochGeneration.current(history);
        return Optional.of(generation)
                .filter(current -> current.epoch() > 0
                        && current.epoch() == leader.writableEpoch().getAsLong());
    }

    /**
     * Determines the outcome of a transaction. A transaction that is still open is rolled back, so that the result
     * stays valid.
     *
     * @return a stage that never fails, and that completes on any thread
     */
    public CompletionStage<CommitOutcome> resolve(TransactionToken token) {
        EpochGeneration generation = writableGeneration().orElse(null);
        if (generation == null) {
            return CompletableFuture.completedFuture(CommitOutcome.pending("the leader is changing"));
        }
        TrackedTransaction transaction = tracked.get(token);
        if (transaction != null) {
            transaction.expire(generation);
        }
        boolean decided = token.epoch() <= generation.epoch() && (transaction == null || transaction.revoke());
        return leader.readBarrier()
                .get()
                .toCompletableFuture()
                .orTimeout(BARRIER_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApplyAsync(lastSeq -> search(token, lastSeq, decided), searchExecutor)
                .exceptionally(failure -> {
                    log.debug(
                            "cannot determine the outcome of a transaction after seq {}: {}",
                            token.afterSeq(),
                            failure.toString());
                    return CommitOutcome.pending("the leader is busy, has no quorum, or cannot read its Raft log");
                });
    }

    private CommitOutcome search(TransactionToken token, long lastSeq, boolean decided) {
        if (history.leaderOf(token.epoch()).filter(token::isIssuedBy).isEmpty() || token.afterSeq() > lastSeq) {
            return CommitOutcome.unknown(
                    "the commit token is damaged, belongs to another cluster, or is older than the Raft log");
        }
        long oldestSeq = transactions.firstSeq();
        long from = Math.max(oldestSeq, Objects.requireNonNullElse(resumeSeqs.remove(token), token.afterSeq() + 1));
        TransactionHistory.MarkerSearch search;
        try {
            search = transactions.findMarker(token.marker(), from, lastSeq);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return CommitOutcome.pending("the leader is stopping");
        }
        if (search.found()) {
            return CommitOutcome.committed(search.seq());
        }
        if (search.seq() <= lastSeq) {
            if (resumeSeqs.size() >= MAX_RESUMABLE_SEARCHES) {
                resumeSeqs.clear();
            }
            resumeSeqs.put(token, search.seq());
            return CommitOutcome.pending(
                    "the Raft log has been searched up to transaction " + search.seq() + " of " + lastSeq);
        }
        if (token.afterSeq() + 1 < oldestSeq) {
            return CommitOutcome.unknown(
                    "the commit token is older than the Raft log, which starts at transaction " + oldestSeq);
        }
        return decided ? CommitOutcome.ROLLED_BACK : CommitOutcome.pending("the engine has not answered the COMMIT");
    }
}
