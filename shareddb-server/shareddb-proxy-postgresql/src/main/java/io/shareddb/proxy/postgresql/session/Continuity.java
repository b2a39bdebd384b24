package io.shareddb.proxy.postgresql.session;

import io.shareddb.engine.history.outcome.CommitTrace.Proof;
import io.shareddb.engine.postgresql.server.SessionOptions;
import io.shareddb.engine.postgresql.wire.TransactionStatus;
import io.shareddb.proxy.continuity.Journal;
import io.shareddb.proxy.continuity.Verdict;
import io.shareddb.proxy.postgresql.link.Leadership;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.postgresql.sql.Classifier;
import io.shareddb.proxy.postgresql.sql.Effect;
import io.shareddb.proxy.postgresql.sql.Effects;
import io.shareddb.proxy.stats.Obstacle;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Records one batch for a {@link Replay}, and gathers the facts for a {@link Verdict} if the batch loses the leader.
 * Event loop only.
 */
final class Continuity {
    private static final Effects UNREPEATABLE =
            Effects.of(Effect.LOCKS, Effect.ESCAPES, Effect.HIDES_STATE, Effect.EXPOSES_COMMITS, Effect.COPIES_IN);
    static final Effects ENDING = Effects.of(Effect.ENDS, Effect.COMMITS);

    /** The effects of statements that may behave differently in a transaction block. */
    private static final Effects UNWRAPPABLE = UNREPEATABLE
            .with(ENDING)
            .with(Effects.of(Effect.LEAVES_BLOCK_OPEN, Effect.EVADES_QUORUM, Effect.CHANGES_STATE, Effect.DEFINES));

    private final Session session;
    private final SessionState state;
    private final Journal<Batch.Kept> journal;
    private final Batch batch;
    private boolean committing; // The backend has been sent a plain COMMIT.
    private long xid; // The ID of the transaction that is committing, or 0 if none is known.
    private long sentAfterSeq;
    private boolean interruptedBefore;

    Continuity(Session session, Batch batch) {
        this.session = session;
        this.state = session.state();
        this.journal = session.journal();
        this.batch = batch;
    }

    boolean isEnabled() {
        return !session.isPeer()
                && (session.setting(SessionOptions.TRANSACTION_REPLAY).isEmpty()
                        ? session.node().config().transactionReplay()
                        : session.isOn(SessionOptions.TRANSACTION_REPLAY));
    }

    /** Returns whether the batch is a forwarded autocommit write that gets a transaction block of its own. */
    boolean needsBlock(Backend backend) {
        Prepared unnamed = state.prepared("");
        return backend.kind() == Backend.Kind.PEER
                && !state.inTransaction()
                && batch.effects().hasAny(Effects.WRITING)
                && isEnabled()
                && batch.isComplete()
                && batch.isRepeatable()
                && batch.executes()
                && !batch.effects().hasAny(UNWRAPPABLE)
                && !state.isPinned()
                && (unnamed == null || unnamed.parseBody() != null || batch.replacesUnnamed()) // BEGIN destroys it.
                && batch.statements().stream().allMatch(Classifier::startsWithDataVerb);
    }

    /** Called before the batch is sent. Returns the destination of its responses. */
    Answer onSending(Backend backend, boolean wrapped) {
        if (!state.inTransaction()) {
            journal.restart(isEnabled() ? null : Obstacle.REPLAY_OFF);
            boolean begins =
                    !batch.statements().isEmpty() && batch.statements().get(0).has(Effect.BEGINS);
            if (!(begins || wrapped) || backend.kind() == Backend.Kind.STANDBY) {
                journal.abandon(Obstacle.NOT_REPEATABLE);
            }
            state.markPrepared(journal.isComplete());
            state.onFirstBatch(begins);
        }
        committing = false;
        xid = 0;
        sentAfterSeq =
                Math.max(session.seenSeq(), session.node().host().history().committedSeq());
        if (backend.kind() == Backend.Kind.PEER
                && state.status() == TransactionStatus.IN_TRANSACTION
                && batch.isCommit()) {
            onCommitSending(backend);
        }
        return new Answer(
                session.client(), wrapped ? Answer.Mode.HOLD : Answer.Mode.FORWARD, journal.isComplete() && !wrapped);
    }

    void onCommitSending(Backend backend) {
        committing = true;
        // Notifications and cursors WITH HOLD get their transaction's ID only during the commit.
        xid = backend.xid();
    }

    /**
     * Called when the client has the whole answer.
     *
     * @param answered the attempt whose engine has given the answer, or null if the proxy has
     */
    void onReady(@Nullable Attempt answered, TransactionStatus status) {
        if (answered == null
                || status == TransactionStatus.IDLE
                || answered.effects().hasAny(ENDING)
                || answered.effects().has(Effect.CONFIGURES_PROXY)
                || state.transactionEffects().hasAny(UNREPEATABLE)) {
            journal.abandon(Obstacle.NOT_REPEATABLE);
        } else if (journal.isComplete()) {
            batch.addToJournal(answered.answer().digest(status));
        }
        if (!journal.isComplete()) {
            state.markPrepared(false);
        }
    }

    /**
     * Decides about a batch that has lost its backend. The stage completes on any thread, or never.
     *
     * @param mayHaveCommitted whether the backend may have committed the batch or the open transaction
     * @param suspected whether the batch was running when its engine crashed
     */
    CompletionStage<Verdict> onInterrupted(Attempt lost, boolean mayHaveCommitted, boolean suspected) {
        boolean reads = lost.isUndoable() && !lost.effects().hasAny(Effects.WRITING);
        Obstacle obstacle = obstacleOf(lost, reads, suspected);
        if (!mayHaveCommitted) {
            return CompletableFuture.completedFuture(Verdict.of(false, Proof.ABSENT, obstacle));
        }
        return findProof(lost).thenApply(proof -> Verdict.of(true, proof, obstacle));
    }

    private @Nullable Obstacle obstacleOf(Attempt lost, boolean reads, boolean suspected) {
        boolean again = interruptedBefore;
        interruptedBefore = true;
        if (suspected || again) {
            return suspected ? Obstacle.SUSPECTED_CRASH : Obstacle.SECOND_FAILURE;
        }
        if (lost.answer().isVisible()) {
            return Obstacle.ANSWER_STARTED;
        }
        if (!batch.isRepeatable() || state.transactionEffects().hasAny(UNREPEATABLE)) {
            return Obstacle.NOT_REPEATABLE;
        }
        if (state.isPinned()) {
            return Obstacle.STATE_LOST;
        }
        boolean rollsBack = batch.endsBlock() && !batch.has(Effect.COMMITS);
        if ((reads && !committing) || rollsBack) {
            return null;
        }
        // An aborted transaction is not replayed, so ROLLBACK TO would find no savepoint.
        return state.status() == TransactionStatus.FAILED ? Obstacle.NOT_REPEATABLE : journal.obstacle();
    }

    /** Searches the log. An apparent read may have written, so only a log without any later commit clears it. */
    private CompletionStage<Proof> findProof(Attempt lost) {
        boolean traceable = committing || (!lost.guard().mayCommit() && batch.isComplete());
        Optional<Leadership> writer = lost.backend().leadership();
        if (!traceable || writer.isEmpty() || lost.backend().kind() != Backend.Kind.PEER) {
            return CompletableFuture.completedFuture(Proof.MISSING);
        }
        ProxyNode node = session.node();
        return node.outcomes()
                .resolve(
                        writer.get().trace(xid, sentAfterSeq),
                        session.timeouts().leaderWait())
                .thenApplyAsync(
                        finding -> {
                            if (committing && finding.proof() != Proof.MISSING) {
                                node.metrics().failovers().recordResolved();
                            }
                            session.onCommitted(finding.seq());
                            return finding.proof();
                        },
                        session.loop());
    }
}
