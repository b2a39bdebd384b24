package io.shareddb.proxy.mysql.execution;

import static io.shareddb.proxy.mysql.execution.StepResult.NEXT;

import io.shareddb.engine.ReadEviction;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SessionChange;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.continuity.Verdict;
import io.shareddb.proxy.core.PoisonQueryGuard;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.command.Request;
import io.shareddb.proxy.mysql.execution.StepResult.End;
import io.shareddb.proxy.mysql.policy.FailurePolicy;
import io.shareddb.proxy.mysql.policy.FailurePolicy.Outcome;
import io.shareddb.proxy.mysql.sql.SessionReferences;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.state.SessionConnections;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.state.TrackedChanges;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Handles the loss of a session's backend and reports it to the client. Event loop only. */
final class ConnectionLossHandler {
    private final Session session;
    private final PoisonQueryGuard poisonQueries;
    private final CurrentExecution active;
    private final StatementRecorder recorder;

    private final Continuity continuity;
    private final Consumer<Execution> retry;
    private final ProxyMetrics metrics;
    private final SessionConnections backends;
    private boolean engineLost; // Set only for peers, whose own proxy reports the lost state to the client.

    ConnectionLossHandler(
            Session session,
            PoisonQueryGuard poisonQueries,
            CurrentExecution active,
            StatementRecorder recorder,
            Continuity continuity,
            Consumer<Execution> retry) {
        this.continuity = continuity;
        this.retry = retry;
        this.session = session;
        this.poisonQueries = poisonQueries;
        this.active = active;
        this.recorder = recorder;
        this.metrics = session.metrics();
        this.backends = session.backends();
    }

    /** Tells a peer at once that its session is over. The error also answers a command that is on its way. */
    void dismissIdlePeer() {
        if (session.isPeer()
                && !session.isClosed()
                && !session.client().isBusy()
                && !session.client().isLoggingIn()
                && session.state().loginDefaults() != null
                && (engineLost || !session.cluster().role().writable())) {
            session.client().refuseAndClose(ProxyErrors.notLeader(), 1);
        }
    }

    /** The step that reports state which was lost with an earlier backend, unless a replay can restore it. */
    StepResult reportLostState(Execution execution) {
        Request request = execution.request();
        if (engineLost) {
            return request instanceof Request.Login || !request.hasResponse()
                    ? new End(session.client()::close)
                    : closeWith(ProxyErrors.notLeader());
        }
        SessionState state = session.state();
        StateKind fatal = state.lost().fatal();
        if (fatal != null) {
            return closeWith(continuity.mayHaveWritten() ? ProxyErrors.outcomeUnknown() : ProxyErrors.stateLost(fatal));
        }
        if (!state.lost().transactionLost() || request instanceof Request.Login || isPrepare(request)) {
            return NEXT;
        }
        if (request.statement().kind() == Kind.ROLLBACK && state.commitsPlainly()) {
            state.lost().transactionLossReported();
            return NEXT;
        }
        if (continuity.isReplayDue()) {
            execution.requireLeader();
            return NEXT;
        }
        return new End(() -> awaitVerdict(execution, continuity.onTransactionLost(request)));
    }

    private StepResult closeWith(ErrPacket error) {
        return new End(() -> session.client().refuseAndClose(error));
    }

    /** The step that reports a rollback if the command's cursor or long data was lost with a backend. */
    StepResult reportLostBackend(Execution execution) {
        Backend required = execution.request().requiredBackend();
        PreparedStatement prepared = execution.request().prepared();
        return (required != null && !backends.contains(required)) || (prepared != null && prepared.isLongDataLost())
                ? new End(() -> rollBack(execution))
                : NEXT;
    }

    /**
     * Fails a command that cannot be sent. A transaction that the client may consider finished is rolled back first,
     * because its next {@code BEGIN} would otherwise commit it.
     */
    void failUnsent(Execution execution, ErrPacket error) {
        if (ProxyErrors.isConnectionLost(error)) {
            disconnect(execution.request(), error);
            return;
        }
        Kind kind = execution.request().statement().kind();
        boolean ends = (kind == Kind.COMMIT || kind == Kind.ROLLBACK)
                && session.state().inTransaction();
        // A non-transactional table keeps a wrapped write.
        if (continuity.wrapper().isCommitting() || continuity.mayHaveWritten()) {
            apply(Verdict.Action.REPORT_UNKNOWN, execution);
        } else if (!session.isPeer() && (ends || continuity.isRecovering())) {
            rollBack(execution);
        } else {
            active.fail(error);
        }
    }

    private void disconnect(Request request, ErrPacket error) {
        if (request.large() || !request.hasResponse()) {
            session.client().close(); // The client is not waiting for a response.
        } else {
            session.client().refuseAndClose(error);
        }
    }

    /** Fails a command that has not been sent with the rollback error, and ends any open transaction. */
    private void rollBack(Execution execution) {
        execution.suspend();
        continuity.reset();
        session.state().abandonDeferredBegin();
        if (session.state().inTransaction() || session.state().lost().transactionLost()) {
            backends.writer().ifPresent(this::onBackendLost);
        }
        apply(Verdict.Action.REPORT_ROLLBACK, execution);
    }

    /** Suspends a command of whose response the client has received nothing, and then acts on the verdict. */
    private void awaitVerdict(Execution execution, CompletionStage<Verdict> pending) {
        execution.suspend();
        pending.thenAccept(verdict -> {
            if (active.execution() == execution) {
                execution.resume();
                apply(verdict.action(), execution);
            }
        });
    }

    private void apply(Verdict.Action action, Execution execution) {
        switch (action) {
            case ACKNOWLEDGE -> acknowledge();
            case REPEAT -> {
                metrics.increment(ProxyCounter.RETRIED_STATEMENTS);
                if (continuity.wrapper().isActive()) {
                    session.state().lost().transactionLossReported();
                    active.cancel();
                    active.begin(continuity.wrapper().restart());
                }
                execution.tracing(Execution.Tracing.PENDING);
                retry.accept(Objects.requireNonNull(active.execution()));
            }
            case REPORT_ROLLBACK -> {
                onRollbackReported(execution.request());
                metrics.increment(ProxyCounter.ROLLBACKS);
                active.fail(ProxyErrors.rolledBack());
            }
            case REPORT_UNKNOWN -> {
                metrics.increment(ProxyCounter.UNKNOWN_OUTCOMES);
                session.client().refuseAndClose(ProxyErrors.outcomeUnknown());
            }
        }
    }

    /** Answers a commit that the log contains. */
    private void acknowledge() {
        SessionState state = session.state();
        state.lost().transactionLossReported();
        if (continuity.wrapper().isActive()) {
            continuity.wrapper().acknowledge();
            session.client().flush();
            session.client().finish();
            return;
        }
        if (!state.commitsPlainly()) {
            session.client().closeAfterCommand(); // The client may expect a chained transaction.
        }
        OkPacket ok = OkPacket.of(state.lastStatus());
        if (state.tracked().seq() && session.capabilities().has(Capability.SESSION_TRACK)) {
            var seq = new SessionChange.SystemVariable(
                    TrackedChanges.SEQ, Long.toString(state.position().minSeq()));
            ok = new OkPacket(
                    false, 0, 0, ok.status().with(StatusFlag.SESSION_STATE_CHANGED), 0, "", List.of(seq), true);
        }
        session.client().reply(ok);
    }

    /**
     * Returns whether the request only prepares a statement. Its error cannot report a lost transaction, because
     * Connector/J hides it and sends the statement as text.
     */
    private static boolean isPrepare(Request request) {
        return request instanceof ClientCommand command && command.command() == CommandCode.STMT_PREPARE;
    }

    /** Keeps the loss for the next command if this one has no response, or if drivers hide its error. */
    private void onRollbackReported(Request failed) {
        continuity.reset();
        if (failed instanceof ClientCommand command
                && (command.runsStatement() || command.isContinuation() || command.command() == CommandCode.INIT_DB)
                && !SessionReferences.isShowWarnings(failed.text())) {
            session.state().lost().transactionLossReported();
        }
    }

    /** Handles a backend that was lost or must be closed now. */
    void onBackendLost(Backend backend) {
        onBackendLost(backend, backend.isLost() && backend.route().local());
    }

    /** Handles the leader's report that it could not complete a command. Returns false if the report is final. */
    boolean onInterrupted(ResponseListener response) {
        if (!continuity.isTraced(response) && !leavesNoTrace(response)) {
            return false;
        }
        response.backend().endResponse();
        onBackendLost(response.backend(), true);
        return true;
    }

    private void onBackendLost(Backend backend, boolean engineCrashed) {
        ResponseListener response = active.inFlight();
        if (response != null && response.backend() == backend && leavesNoTrace(response)) {
            if (notExecuted(response)) {
                retry.accept(response.execution());
            }
            return;
        }
        boolean inTransaction = session.state().inTransaction();
        removeBackend(backend);
        if (response == null || response.backend() != backend) {
            backend.close();
        } else if (response.isHeld()) {
            backend.detach();
            response.resolve();
        } else {
            active.endInFlight();
            abandon(response, inTransaction, engineCrashed);
            backend.close();
        }
    }

    /** Returns whether a forwarded command counts as never sent once its connection is gone. */
    private boolean leavesNoTrace(ResponseListener response) {
        return response.request().statement().isSetTransaction()
                && !response.backend().route().local()
                && !response.stream().hasForwarded()
                && !session.state().inTransaction()
                && !session.client().isKilled();
    }

    private void removeBackend(Backend backend) {
        if (backend.route().role() == ConnectionRole.WRITER
                && backends.contains(backend)
                && !backend.isSetupRefused()) {
            engineLost |= session.isPeer();
            continuity.onWriterLost();
            session.state().onWriterLost(backend);
        }
        session.state().deferred().onLost(backend);
        backends.remove(backend);
    }

    /** Ends the command in flight with {@code outcome} and closes its backend. */
    void abort(ResponseListener response, Outcome outcome) {
        active.endInFlight();
        removeBackend(response.backend());
        reportOutcome(response, outcome);
        response.backend().close();
        response.stream().cancel();
    }

    /**
     * Closes the backend of a read that may block the applier, and repeats the read on the leader if the client has
     * seen nothing. Returns false if {@code eviction} spares the read.
     */
    boolean evict(ResponseListener read, ReadEviction eviction) {
        boolean readOnly = read.backend().route().role() == ConnectionRole.READER;
        boolean repeatable = readOnly && !read.stream().hasForwarded();
        if ((!repeatable && eviction == ReadEviction.REPEATABLE)
                || session.cluster().role().writable()) {
            return false;
        }
        if (!readOnly || session.client().isKilled()) { // The read may have begun while this node was the leader.
            onBackendLost(read.backend());
        } else if (repeatable) {
            active.endInFlight();
            removeBackend(read.backend());
            read.backend().close();
            read.execution().requireLeader();
            retry.accept(read.execution());
        } else {
            abort(read, Outcome.EVICTED);
        }
        return true;
    }

    /**
     * Handles a command that has had no effect, such as one that a former leader rejected. Returns true if the caller
     * must retry the command.
     */
    boolean notExecuted(ResponseListener refused) {
        active.endInFlight();
        session.state().pins().undoLastStatement();
        removeBackend(refused.backend());
        refused.backend().close();
        if (refused.request().large()) { // Most of the command is no longer buffered, so it cannot be retried.
            metrics.increment(ProxyCounter.ROLLBACKS);
            onRollbackReported(refused.request());
            active.fail(ProxyErrors.rolledBack());
            return false;
        }
        metrics.increment(ProxyCounter.RETRIED_STATEMENTS);
        return true;
    }

    /**
     * Handles a command whose backend is lost. A command that was running when its engine crashed is never repeated,
     * because it might crash the next engine too.
     */
    private void abandon(ResponseListener response, boolean inTransaction, boolean engineCrashed) {
        if ((engineCrashed || response.backend().isLost()) && !session.client().isKilled()) {
            recordCrash(response.request());
            if (response.backend().route().local()) {
                metrics.engineConnectionLosses.increment();
            }
        }
        boolean isWriter = response.backend().route().role() == ConnectionRole.WRITER;
        boolean transactional = isTransactional(response.request(), inTransaction);
        Outcome outcome = FailurePolicy.onConnectionLost(
                session.client().isKilled(), isWriter, transactional, mayCommit(response.execution(), transactional));
        if (!isWriter || session.isPeer() || outcome == Outcome.KILLED) {
            reportOutcome(response, outcome);
            return;
        }
        CompletableFuture<Verdict> verdict =
                continuity.onInterrupted(response, outcome, engineCrashed).toCompletableFuture();
        if (verdict.isDone() && verdict.join().obstacle() != null) {
            reportOutcome(response, outcome);
        } else {
            awaitVerdict(response.execution(), verdict);
        }
    }

    /** Returns whether the command runs in a transaction. Without autocommit, a write opens one. */
    private boolean isTransactional(ClientCommand request, boolean inTransaction) {
        return inTransaction
                || (request.statement().changesRows() && !session.state().isAutocommit());
    }

    /** Records that an engine stopped while it was executing {@code request}. */
    private void recordCrash(ClientCommand request) {
        request.fingerprint().ifPresent(poisonQueries::recordCrash);
    }

    private static boolean mayCommit(Execution execution, boolean inTransaction) {
        return (execution.refusedLocally() && !inTransaction)
                || execution.request().statement().mayCommit(inTransaction);
    }

    /** Decides how to drain {@code backend}, which is connected to a former leader. */
    FailurePolicy.Drain drainPolicy(Backend backend) {
        ResponseListener response = active.inFlight();
        if (response != null && response.carriesBegin) {
            return FailurePolicy.Drain.AWAIT_OUTCOME; // A switchover refuses the new transaction, which can then move.
        }
        if (response == null || response.backend() != backend || response.isHeld() || response.trace() != null) {
            return FailurePolicy.Drain.CLOSE;
        }
        if (!backend.route().local() && response.request().statement().needsNoData()) {
            return FailurePolicy.Drain.AWAIT_OUTCOME; // A pool's health check must not wait for a frozen node.
        }
        boolean inTransaction =
                isTransactional(response.request(), session.state().inTransaction());
        return FailurePolicy.onLeaderChange(
                !backend.route().local(), inTransaction, mayCommit(response.execution(), inTransaction));
    }

    /** Reports {@code outcome} to the client for a command that is no longer in flight. */
    private void reportOutcome(ResponseListener response, Outcome outcome) {
        recorder.recordFailure(response.request());
        boolean canSendError =
                response.stream().canSendError() && !session.client().commands().isForwarding();
        int sequenceId = (response.stream().lastSequence() + 1) & 0xff;
        switch (outcome) {
            case KILLED -> {
                // Engines simply close the connection. After error 1927, drivers would assume that it is still usable.
                if (canSendError && session.isPeer()) {
                    session.client().refuseAndClose(ProxyErrors.killed(), sequenceId);
                } else {
                    session.client().close();
                }
            }
            case UNKNOWN -> {
                metrics.increment(ProxyCounter.UNKNOWN_OUTCOMES);
                if (canSendError) {
                    session.client().refuseAndClose(ProxyErrors.outcomeUnknown(), sequenceId);
                } else {
                    session.client().close();
                }
            }
            case CONNECTION_LOST -> {
                if (canSendError) {
                    session.client().refuseAndClose(ProxyErrors.connectionLost(), sequenceId);
                } else {
                    session.client().close();
                }
            }
            case ROLLED_BACK, EVICTED -> {
                ErrPacket error = outcome == Outcome.EVICTED ? ProxyErrors.readEvicted() : ProxyErrors.rolledBack();
                if (outcome == Outcome.ROLLED_BACK) {
                    onRollbackReported(response.request());
                    metrics.increment(ProxyCounter.ROLLBACKS);
                }
                if (canSendError) {
                    Diagnostics.onOwnError(session, error);
                    session.client().write(error, sequenceId);
                    session.client().flush();
                    session.client().finish();
                } else {
                    session.client().close();
                }
            }
        }
    }
}
