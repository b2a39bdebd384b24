package io.shareddb.proxy.mysql.execution;

import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.position.TransactionId;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.proxy.CommitGate;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.client.CommitAttribution;
import io.shareddb.proxy.mysql.client.OneShotQueries;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.command.DisplayedStatement;
import io.shareddb.proxy.mysql.policy.CommitPolicy;
import io.shareddb.proxy.mysql.policy.FailurePolicy.Outcome;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.ProxyCounter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows a response of this node's engine. On the leader, it applies the commit gate: it holds an OK until the Raft
 * log has the transaction. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The event loop outlives the session.
final class EngineResponseListener extends ResponseListener {
    private static final Logger log = LoggerFactory.getLogger(EngineResponseListener.class);
    private static final long POLL_MILLIS = 20;
    private static final List<String> DATA_ERROR_CLASSES = List.of("23", "42", "45");

    private enum Resolution {
        COMMITTED,
        DROPPED,
        UNKNOWN
    }

    /** The progress of the engine's response. */
    private enum Results {
        NONE,
        /** Further results follow the current OK. */
        MORE,
        LAST
    }

    /** The reason why the OK of a commit is held. */
    private enum Hold {
        AWAITING_LOG,
        /** The log has the commit, and flow control delays the OK. */
        THROTTLED,
        /** The epoch ended or the engine was lost, so only {@link #pollOutcome} may end the hold. */
        RESOLVING
    }

    private record HeldCommit(TransactionId gtid, Hold hold) {}

    private final CommitGate gate;
    private final CommitAttribution attribution;
    private final OneShotQueries queries;
    private Results results = Results.NONE;
    private @Nullable HeldCommit held;
    private boolean hasCommitted;
    private long heldNanos;
    private long delayNanos; // The minimum time for which flow control holds the current OK.

    EngineResponseListener(
            Session session,
            Events events,
            Execution execution,
            ClientCommand request,
            Backend backend,
            CommitGate gate,
            CommitAttribution attribution,
            OneShotQueries queries) {
        super(session, events, execution, request, backend);
        this.gate = gate;
        this.attribution = attribution;
        this.queries = queries;
    }

    @Override
    public boolean isOnlyThrottled() {
        return isHeld(Hold.THROTTLED) && results == Results.LAST;
    }

    private boolean isHeld(Hold hold) {
        return held != null && held.hold() == hold;
    }

    @Override
    boolean isHeld() {
        return held != null;
    }

    @Override
    long heldNanos() {
        return heldNanos;
    }

    @Override
    long seqToReport() {
        boolean requested = session.isPeer()
                || (hasCommitted
                        && session.state().tracked().seq()
                        && session.capabilities().has(Capability.SESSION_TRACK));
        return requested && backend.route().role() == ConnectionRole.WRITER
                ? session.cluster().history().committedSeq()
                : 0;
    }

    @Override
    boolean interceptError(ErrPacket error, boolean nothingForwarded) {
        if (backend.route().role() == ConnectionRole.READER
                && nothingForwarded
                && requiresLeader(error)
                && !request.large()) {
            backend.endResponse();
            events.needsLeader(this);
            return true;
        }
        return false;
    }

    @Override
    boolean mayRelease(OkPacket ok, @Nullable String gtid, long seq) {
        if (results == Results.NONE && backend.route().role() == ConnectionRole.WRITER) {
            attribution.onExecuted(
                    request.statement(), () -> DisplayedStatement.of(request).summary());
        }
        results = ok.status().has(StatusFlag.MORE_RESULTS) ? Results.MORE : Results.LAST;
        if (gtid != null && recordCommit(gtid, seq) == CommitPolicy.Check.AWAIT_LOG) {
            hasCommitted = true;
            session.countAsWriter();
            if (!checkCommittedOrHold(gtid)) {
                if (results == Results.MORE) { // After the last result, the engine is silent anyway.
                    backend.channel().config().setAutoRead(false);
                }
                return false;
            }
        }
        if (mustReplicateGlobals()) {
            replicateVariables();
            return false;
        }
        if (gtid == null && needsProof(ok) && !isLeaderConfirmed()) {
            confirmLeader();
            return false;
        }
        return true;
    }

    /**
     * Returns whether an OK without a commit needs a proof that this node still leads. DML that changes nothing has
     * nevertheless read its rows. An open transaction gets the proof at its end, unless a statement has found no row.
     */
    private boolean needsProof(OkPacket ok) {
        return switch (request.statement().kind()) {
            case DML ->
                request.runsStatement()
                        && (ok.affectedRows() == 0 || !ok.status().has(StatusFlag.IN_TRANSACTION));
            case COMMIT -> request.runsStatement();
            default -> false;
        };
    }

    /** A violated constraint, a missing object or a trigger's error also reports the state of this engine. */
    @Override
    public boolean holdsError(ErrPacket error) {
        boolean reportsData = request.statement().kind() == Statement.Kind.DML
                && request.runsStatement()
                && DATA_ERROR_CLASSES.stream().anyMatch(String.valueOf(error.sqlState())::startsWith);
        if (reportsData && !isLeaderConfirmed()) {
            confirmLeader();
            return true;
        }
        return false;
    }

    private boolean isLeaderConfirmed() {
        CommittedHistory history = session.cluster().history();
        return history.leasedIndex().isPresent() && session.cluster().leadsWith(history.committedSeq());
    }

    private void confirmLeader() {
        session.cluster()
                .history()
                .leaderReadIndex()
                .whenCompleteAsync(
                        (seq, failure) -> {
                            if (isDetached()) {
                                return; // The client or the backend has disconnected.
                            }
                            if (failure == null && session.cluster().leadsWith(seq)) {
                                applyStep(CommitPolicy.Step.RELEASE);
                            } else {
                                events.abandon(this, Outcome.ROLLED_BACK);
                            }
                        },
                        backend.channel().eventLoop());
    }

    private boolean mustReplicateGlobals() {
        Statement statement = request.statement();
        return results == Results.LAST
                && (statement.has(Statement.Effect.SETS_GLOBALS) || statement.has(Statement.Effect.CHANGES_EVENTS));
    }

    /** Holds the OK of {@code SET GLOBAL} or of a change to scheduled events until the new values are replicated. */
    private void replicateVariables() {
        backend.channel().config().setAutoRead(false);
        if (request.statement().has(Statement.Effect.SETS_GLOBALS)) {
            session.clusterAccess().attributeVariableChanges(session.user());
        }
        session.cluster()
                .replicateVariables()
                .thenComposeAsync(
                        recorded -> broadcastVariables(), backend.channel().eventLoop())
                .whenComplete((done, failure) -> backend.channel().eventLoop().execute(() -> {
                    if (isDetached()) {
                        return; // The client or the backend has disconnected.
                    }
                    backend.channel().config().setAutoRead(true);
                    if (failure != null && refusesSetting(failure)) {
                        return;
                    }
                    if (failure != null) {
                        log.warn(
                                "global variables were set, but are not yet stored for all engines: {}",
                                FailureText.of(failure));
                    }
                    boolean isLeader = session.cluster().role().writable();
                    applyStep(CommitPolicy.onVariablesStored(failure == null, isLeader));
                }));
    }

    /** Answers with an error if the cluster has refused and undone a value that the engine had accepted. */
    private boolean refusesSetting(Throwable failure) {
        Optional<ProblemException> refusal =
                ProblemException.findIn(failure).filter(_ -> request.statement().has(Statement.Effect.SETS_GLOBALS));
        refusal.ifPresent(cause -> {
            stream()
                    .releaseAs(ProxyErrors.refused(new StatementPolicy.Refusal(
                            "this setting", cause.problem().detail())));
            session.client().flush();
        });
        return refusal.isPresent();
    }

    private CompletionStage<?> broadcastVariables() {
        return request.statement().has(Statement.Effect.SETS_GLOBALS)
                ? queries.broadcastVariables(session)
                : CompletableFuture.completedFuture(null);
    }

    /**
     * Returns whether the Raft log has committed the GTID, and otherwise holds the OK until it has. This is the
     * leader's part of the guarantee that no client sees a commit that is missing from the log.
     */
    private boolean checkCommittedOrHold(String text) {
        TransactionId gtid = session.engine().parseGtid(text);
        delayNanos = mustReplicateGlobals() ? 0 : gate.reserveDelayNanos();
        if (delayNanos == 0 && gate.isCommitted(gtid)) {
            session.metrics().increment(ProxyCounter.PASSED_COMMITS);
            session.metrics().recordGateWait(0);
            onCommitted(gtid);
            return true;
        }
        long holdStartNanos = session.nanoTime();
        held = new HeldCommit(gtid, Hold.AWAITING_LOG);
        session.metrics().increment(ProxyCounter.HELD_COMMITS);
        gate.whenCommitted(gtid)
                .whenComplete((committed, failure) -> backend.channel()
                        .eventLoop()
                        .execute(() -> onCommitResult(gtid, holdStartNanos, failure == null && committed)));
        return false;
    }

    private void onCommitted(TransactionId gtid) {
        attribution.onCommitted(gtid);
        session.clusterAccess().reads().ifPresent(reads -> reads.visible().advanceTo(gate.seqOf(gtid)));
    }

    private void onCommitResult(TransactionId gtid, long holdStartNanos, boolean committed) {
        if (committed) {
            onCommitted(gtid);
        }
        heldNanos = session.nanoTime() - holdStartNanos;
        session.metrics().recordGateWait(heldNanos);
        if (committed && delayNanos > heldNanos) {
            if (isHeld(Hold.AWAITING_LOG)) {
                held = new HeldCommit(gtid, Hold.THROTTLED);
            }
            session.metrics().increment(ProxyCounter.THROTTLED_COMMITS);
            backend.channel().eventLoop().schedule(() -> endHold(true), delayNanos - heldNanos, TimeUnit.NANOSECONDS);
        } else {
            endHold(committed);
        }
    }

    private void endHold(boolean committed) {
        if (isDetached() || isHeld(Hold.RESOLVING)) {
            return; // The client or the backend has disconnected.
        }
        applyStep(CommitPolicy.onLogResult(committed, mustReplicateGlobals()));
    }

    private void applyStep(CommitPolicy.Step step) {
        switch (step) {
            case RELEASE -> {
                held = null;
                backend.channel().config().setAutoRead(true);
                stream().release();
                session.client().flush();
            }
            case STORE_VARIABLES -> {
                held = null;
                replicateVariables();
            }
            case RESOLVE -> resolve();
            case REPORT_UNKNOWN -> events.abandon(this, Outcome.UNKNOWN);
        }
    }

    /**
     * Polls the log for the outcome, because the epoch ended or the engine was lost before the log committed the
     * transaction. The outcome is certain once the log contains the transaction, or once a later epoch has finalized
     * the history without it. In the second case, every node discards the transaction.
     */
    @Override
    void resolve() {
        if (held == null || held.hold() == Hold.RESOLVING) {
            return;
        }
        held = new HeldCommit(held.gtid(), Hold.RESOLVING);
        pollOutcome(
                held.gtid(),
                session.nanoTime() + session.config().timeouts().leaderWait().toNanos());
    }

    private void pollOutcome(TransactionId gtid, long deadlineNanos) {
        long decidingEpoch = gate.decidingEpoch(); // Read the epoch first, so that a negative isCommitted is final.
        if (gate.isCommitted(gtid)) {
            onResolved(Resolution.COMMITTED);
        } else if (decidingEpoch > backend.route().epoch()) {
            onResolved(Resolution.DROPPED);
        } else if (session.nanoTime() - deadlineNanos >= 0) {
            onResolved(Resolution.UNKNOWN);
        } else {
            session.channel()
                    .eventLoop()
                    .schedule(() -> pollOutcome(gtid, deadlineNanos), POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void onResolved(Resolution result) {
        if (isDetached()) {
            stream().cancel(); // The client has disconnected.
            return;
        }
        if (result != Resolution.UNKNOWN) {
            session.metrics().increment(ProxyCounter.RESOLVED_COMMITS);
            session.metrics().failovers().recordResolved();
        }
        boolean globalsNotStored = mustReplicateGlobals() && result == Resolution.COMMITTED;
        switch (globalsNotStored ? Resolution.UNKNOWN : result) {
            case COMMITTED -> {
                held = null;
                stream().release();
                session.client().flush();
                if (!isDetached()) { // The response had further results, which will never arrive.
                    events.abandon(this, Outcome.UNKNOWN);
                }
            }
            // The engine reports only the last GTID of a statement, and the log may have the earlier ones.
            case DROPPED ->
                events.abandon(this, request.statement().mayCommitRepeatedly() ? Outcome.UNKNOWN : Outcome.ROLLED_BACK);
            case UNKNOWN -> events.abandon(this, Outcome.UNKNOWN);
        }
    }

    /**
     * Returns whether the command must be retried on the leader: it writes, or the session must first change its
     * expired password, which happens on the leader.
     */
    private static boolean requiresLeader(ErrPacket error) {
        return error.number() == ProxyErrors.READ_ONLY_TRANSACTION
                || error.number() == ProxyErrors.OPTION_PREVENTS_STATEMENT
                || ProxyErrors.isPasswordExpired(error);
    }
}
