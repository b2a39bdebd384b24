package io.shareddb.proxy.mysql.execution;

import static io.shareddb.proxy.mysql.execution.StepResult.NEXT;
import static io.shareddb.proxy.mysql.execution.StepResult.RESTART;
import static io.shareddb.proxy.mysql.execution.StepResult.completed;

import io.shareddb.engine.history.changes.CommitMarker;
import io.shareddb.engine.history.outcome.CommitTrace;
import io.shareddb.engine.history.outcome.CommitTrace.Proof;
import io.shareddb.engine.history.outcome.EpochGeneration;
import io.shareddb.engine.mysql.history.MarkerSavepoint;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.proxy.continuity.OutcomeResolver;
import io.shareddb.proxy.continuity.Verdict;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.command.Request;
import io.shareddb.proxy.mysql.execution.StepResult.Fail;
import io.shareddb.proxy.mysql.execution.StepResult.Pending;
import io.shareddb.proxy.mysql.policy.FailurePolicy.Outcome;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.TracedCommit;
import io.shareddb.proxy.mysql.state.DeferredBegin;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.stats.Obstacle;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the facts for a {@link Verdict} after a client's session has lost the leader, and repeats the lost work.
 * Event loop only.
 */
final class Continuity {
    private final Session session;
    private final OutcomeResolver resolver;
    private final Backend.Owner owner;
    private final TransactionJournal journal;
    private final AutocommitWrapper wrapper;
    private EpochGeneration writeGeneration = EpochGeneration.NONE; // In which the last command may still write.
    private CompletionStage<Boolean> leaderChanged = CompletableFuture.completedFuture(false);
    private boolean replayDue;
    private boolean interruptedBefore; // This field and the next two refer to the client's current command.
    private boolean restarted;
    private boolean mayHaveWritten;

    /** Creates an instance. {@code owner} discards a backend whose transaction must be rolled back. */
    Continuity(Session session, OutcomeResolver resolver, Backend.Owner owner) {
        this.session = session;
        this.resolver = resolver;
        this.owner = owner;
        this.journal = new TransactionJournal(session);
        this.wrapper = new AutocommitWrapper(session, journal);
    }

    AutocommitWrapper wrapper() {
        return wrapper;
    }

    long retainedBytes() {
        return journal.entries().retainedBytes();
    }

    /** The step that opens the client's transaction in a round trip of its own, if the command cannot carry it. */
    StepResult sendDeferredBegin(ClientCommand command, Backend writer) {
        DeferredBegin begin = session.state().deferredBegin();
        if (!begin.isPending() || (begin.isPendingOn(writer) && command.allowsPreamble())) {
            return NEXT;
        }
        Set<StateKind> diagnostics = Set.copyOf(writer.diagnostics()); // They already reflect the client's BEGIN.
        return new Pending(InternalQuery.run(writer, DeferredBegin.SQL).thenCompose(result -> {
            if (result.isLost()) {
                return writer.disconnect().thenApply(closed -> RESTART);
            }
            if (result.error().isPresent()) {
                return completed(new Fail(result.error().get()));
            }
            begin.clear();
            journal.noteGeneration();
            writer.diagnostics().addAll(diagnostics);
            return completed(RESTART);
        }));
    }

    /** The step that repeats a lost transaction, if a verdict has allowed that. */
    StepResult replay(Backend writer) {
        if (!isReplayDue()) {
            return NEXT;
        }
        replayDue = false;
        SessionState state = session.state();
        return StepResult.restartAfter(journal.replay(writer).thenAccept(failure -> {
            if (failure.isPresent()) {
                journal.entries().abandon(failure.get());
                if (session.backends().contains(writer)) {
                    owner.lost(writer);
                }
            } else {
                state.lost().transactionLossReported();
                session.metrics().failovers().recordReplayed();
            }
        }));
    }

    /** Returns whether the lost transaction is replayed as soon as the session has a connection to the leader. */
    boolean isReplayDue() {
        return replayDue && isRecovering();
    }

    /** Returns whether the client's transaction is lost, and its replay is still possible or in progress. */
    boolean isRecovering() {
        return session.state().lost().transactionLost() && journal.entries().isComplete();
    }

    void onSending(ResponseListener response) {
        if (wrapper.isActive()) {
            response.stream().replaceSessionFlags(session.state().lastStatus().without(StatusFlag.IN_TRANSACTION));
        } else if (!session.isPeer() && response.backend().route().role() == ConnectionRole.WRITER) {
            replayDue = false;
            journal.onSending(response);
        }
        writeGeneration = journal.entries().isComplete()
                        && response.request().statement().changesRows()
                ? session.cluster().transactions().map(EpochGeneration::current).orElse(EpochGeneration.NONE)
                : EpochGeneration.NONE;
    }

    void onCompleted(ResponseListener response) {
        if (!wrapper.isActive()) {
            journal.onCompleted(response);
        }
    }

    /** Called when the client's command has ended in any way. */
    void onAnswered() {
        SessionState state = session.state();
        if (wrapper.isActive()) { // The client has received an error, and knows of no transaction.
            wrapper.end();
            if (state.inTransaction()) {
                session.backends().writer().ifPresent(owner::lost);
            }
            state.lost().transactionLossReported();
        } else if (restarted) {
            session.metrics().failovers().recordReplayed();
        }
        restarted = false;
        mayHaveWritten = false;
        interruptedBefore = false;
        if (!state.inTransaction() && !state.lost().transactionLost()) {
            reset();
        }
    }

    /** Forgets the transaction. */
    void reset() {
        replayDue = false;
        journal.entries().abandon(Obstacle.NOT_REPEATABLE);
    }

    /** Called before the session's state reflects the loss of the connection to the leader. */
    void onWriterLost() {
        journal.onWriterLost();
        if (!session.isPeer()
                && journal.entries().isComplete()
                && !session.state().lost().transactionLost()) {
            leaderChanged = resolver.hasEnded(
                    journal.generation(), session.config().timeouts().leaderWait());
        }
    }

    /** Returns whether the log can tell the outcome of the command, whatever the leader says about it. */
    boolean isTraced(ResponseListener response) {
        return response.trace() != null || (wrapper.isActive() && !wrapper.isCommitting());
    }

    /**
     * Decides about a command that the leader has not answered.
     *
     * @param outcome the outcome that follows from the command alone
     * @param suspected whether the command was running when an engine crashed
     * @return a stage that is complete at once if the client has received a part of the response
     */
    CompletionStage<Verdict> onInterrupted(ResponseListener response, Outcome outcome, boolean suspected) {
        TracedCommit commit = response.trace();
        ClientCommand request = response.request();
        Obstacle obstacle = obstacleOf(response, suspected);
        interruptedBefore = true;
        if (commit != null) {
            return search(true, commit.generation(), commit.marker(), obstacle == null ? replayObstacle() : obstacle);
        }
        if (outcome == Outcome.UNKNOWN) {
            return decide(true, Proof.MISSING, obstacle);
        }
        if (outcome == Outcome.CONNECTION_LOST || request.statement().kind() == Kind.ROLLBACK) {
            // A view or a function can write, whatever its name suggests.
            mayHaveWritten = request.runsStatement()
                    && request.statement().kind() == Kind.READ
                    && session.state().isAutocommit()
                    && (request.readsRows() || request.executedText().contains("("));
            if (mayHaveWritten) {
                response.execution().requireLeader();
            }
            return decide(false, Proof.ABSENT, obstacle);
        }
        session.state().lost().add(StateKind.TRANSACTION);
        obstacle = obstacle == null ? replayObstacle() : obstacle;
        if (obstacle != null && !wrapper.isActive()) {
            return decide(false, Proof.MISSING, obstacle);
        }
        return search(wrapper.isActive(), writeGeneration, null, obstacle);
    }

    /** Decides about a transaction that was lost between two commands. */
    CompletionStage<Verdict> onTransactionLost(Request next) {
        PreparedStatement prepared = next.prepared();
        // A replay would consume the long data of the next execution.
        if (next.requiredBackend() != null
                || !next.hasResponse()
                || (prepared != null && prepared.hasBufferedLongData())) {
            journal.entries().abandon(Obstacle.NOT_REPEATABLE);
        }
        Obstacle obstacle = replayObstacle();
        return obstacle == null
                ? search(wrapper.isCommitting(), EpochGeneration.NONE, null, null)
                : decide(false, Proof.MISSING, obstacle);
    }

    private @Nullable Obstacle obstacleOf(ResponseListener response, boolean suspected) {
        ClientCommand request = response.request();
        if (suspected && request.fingerprint().isPresent()) {
            return Obstacle.SUSPECTED_CRASH;
        }
        if (!wrapper.isActive() && response.stream().hasForwarded()) {
            return Obstacle.ANSWER_STARTED;
        }
        if (interruptedBefore) {
            return Obstacle.SECOND_FAILURE;
        }
        return request.large() || request.statement().mayPin() || request.requiredBackend() != null
                ? Obstacle.NOT_REPEATABLE
                : null;
    }

    private @Nullable Obstacle replayObstacle() {
        if (!session.state().replaysTransactions(session.config())) {
            return Obstacle.REPLAY_OFF;
        }
        if (session.state().lost().fatal() != null) {
            return Obstacle.STATE_LOST;
        }
        return session.client().isHeldPartSent()
                ? Obstacle.ANSWER_STARTED
                : journal.entries().obstacle();
    }

    /** Returns whether the current command was interrupted, and the engine has not yet shown it to be read-only. */
    boolean mayHaveWritten() {
        return mayHaveWritten;
    }

    /**
     * The step that precedes the repetition of an interrupted read. It prepares the read in a read-only transaction,
     * which fails if any of its views or functions can write.
     */
    StepResult proveReadOnly(ClientCommand command, Backend backend) {
        if (!mayHaveWritten) {
            return NEXT;
        }
        backend.markNotReusable();
        byte[] sql = command.executedText().getBytes(StandardCharsets.ISO_8859_1);
        return new Pending(InternalQuery.run(backend, "START TRANSACTION READ ONLY")
                .thenCompose(begun -> begun.error().isPresent()
                        ? CompletableFuture.completedFuture(begun)
                        : InternalQuery.prepare(backend, sql))
                .thenCompose(prepared -> {
                    if (prepared.error().isPresent()) {
                        return CompletableFuture.completedFuture(prepared);
                    }
                    backend.closeOnServer(prepared.statementId());
                    return InternalQuery.run(backend, "ROLLBACK AND NO CHAIN NO RELEASE");
                })
                .thenApply(result -> {
                    if (result.error().isPresent()) {
                        return new Fail(result.error().get());
                    }
                    mayHaveWritten = false;
                    return RESTART;
                }));
    }

    private CompletionStage<Verdict> search(
            boolean mayHaveCommitted,
            EpochGeneration generation,
            @Nullable CommitMarker marker,
            @Nullable Obstacle obstacle) {
        CommitTrace trace = new CommitTrace(
                journal.afterSeq(), generation, transaction -> MarkerSavepoint.examine(transaction, marker));
        return resolver.resolve(trace, session.config().timeouts().leaderWait())
                .thenComposeAsync(
                        finding -> {
                            session.recordSeen(finding.seq());
                            if (marker != null
                                    && (finding.proof() == Proof.COMMITTED || finding.proof() == Proof.ABSENT)) {
                                session.metrics().failovers().recordResolved();
                            }
                            return obstacle != null || finding.proof() != Proof.ABSENT
                                    ? decide(mayHaveCommitted, finding.proof(), obstacle)
                                    : leaderChanged.thenComposeAsync(
                                            changed -> decide(
                                                    mayHaveCommitted,
                                                    Proof.ABSENT,
                                                    changed ? null : Obstacle.SAME_LEADER),
                                            session.channel().eventLoop());
                        },
                        session.channel().eventLoop());
    }

    private CompletionStage<Verdict> decide(boolean mayHaveCommitted, Proof proof, @Nullable Obstacle obstacle) {
        Verdict verdict = Verdict.of(mayHaveCommitted, proof, obstacle);
        session.metrics().failovers().recordError(verdict.obstacle());
        boolean repeats = verdict.action() == Verdict.Action.REPEAT;
        restarted = repeats && wrapper.isActive();
        replayDue = repeats && !wrapper.isActive();
        return CompletableFuture.completedFuture(verdict);
    }
}
