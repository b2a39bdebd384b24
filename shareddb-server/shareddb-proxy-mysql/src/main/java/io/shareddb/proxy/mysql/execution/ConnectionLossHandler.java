package io.shareddb.proxy.mysql.execution;

import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.core.PoisonQueryGuard;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.policy.FailurePolicy;
import io.shareddb.proxy.mysql.policy.FailurePolicy.Outcome;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.state.SessionConnections;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.proxy.stats.ProxyMetrics;

/** Handles the loss of a session's backend and reports it to the client. Event loop only. */
final class ConnectionLossHandler {
    private final Session session;
    private final PoisonQueryGuard poisonQueries;
    private final CurrentExecution active;
    private final TransactionTokens tokens;
    private final StatementRecorder recorder;

    private final ProxyMetrics metrics;
    private final SessionConnections backends;
    private boolean engineLost; // Set only for peers, whose own proxy reports the lost state to the client.

    ConnectionLossHandler(
            Session session,
            PoisonQueryGuard poisonQueries,
            CurrentExecution active,
            TransactionTokens tokens,
            StatementRecorder recorder) {
        this.session = session;
        this.poisonQueries = poisonQueries;
        this.active = active;
        this.tokens = tokens;
        this.recorder = recorder;
        this.metrics = session.metrics();
        this.backends = session.backends();
    }

    /** Returns whether {@link #reportLostState} must be called before the next command runs. */
    boolean hasLostState() {
        return engineLost || session.state().lost().any();
    }

    /** Reports state that was lost with an earlier backend. Returns true if {@code request} must not be executed. */
    boolean reportLostState(Request request) {
        if (engineLost) {
            if (request instanceof Request.Login || !request.hasResponse()) {
                session.client().close();
            } else {
                session.client().refuseAndClose(ProxyErrors.notLeader());
            }
            return true;
        }
        SessionState state = session.state();
        if (state.lost().stateLost()
                || (state.lost().sequenceValuesLost() && InsertIdUsage.readsSequenceValue(request))) {
            session.client().refuseAndClose(ProxyErrors.stateLost());
            return true;
        }
        if (state.lost().insertIdLost() && InsertIdUsage.mayUseInsertId(request)) {
            session.client().refuseAndClose(ProxyErrors.insertIdLost());
            return true;
        }
        if (!state.lost().transactionLost() || request instanceof Request.Login || isPrepare(request)) {
            return false;
        }
        state.lost().transactionLossReported();
        if (request.statement().kind() == Kind.ROLLBACK) {
            return false;
        }
        metrics.increment(ProxyCounter.ROLLBACKS);
        active.fail(ProxyErrors.rolledBack());
        return true;
    }

    /**
     * Returns whether the request only prepares a statement. Its error cannot report a lost transaction, because
     * Connector/J hides it and sends the statement as text.
     */
    private static boolean isPrepare(Request request) {
        return request instanceof ClientCommand command && command.command() == CommandCode.STMT_PREPARE;
    }

    private void onRollbackReported(Request failed) {
        if (!isPrepare(failed)) {
            session.state().lost().transactionLossReported();
        }
    }

    /** Handles a backend that was lost or must be closed now. */
    void onBackendLost(Backend backend) {
        ResponseListener response = active.inFlight();
        boolean inTransaction = session.state().inTransaction();
        removeBackend(backend);
        if (response == null || response.backend() != backend) {
            backend.close();
        } else if (response.isHeld()) {
            backend.detach();
            response.resolve();
        } else {
            active.endInFlight();
            abandon(response, backend.route().role() == ConnectionRole.WRITER, inTransaction);
            backend.close();
        }
    }

    private void removeBackend(Backend backend) {
        if (backend.route().role() == ConnectionRole.WRITER && backends.contains(backend)) {
            engineLost |= session.isPeer();
            session.state().onWriterLost();
            tokens.release();
        }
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
     * Handles a command that a former leader rejected without executing it. Returns true if the caller must
     * retry the command.
     */
    boolean notExecuted(ResponseListener refused) {
        active.endInFlight();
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
     * Reports the outcome of a command whose backend is lost. The command is never retried, because it may have crashed
     * the engine and would crash the next one too.
     */
    private void abandon(ResponseListener response, boolean isWriter, boolean inTransaction) {
        if (response.backend().isLost() && !session.client().isKilled()) {
            recordCrash(response.request());
            if (response.backend().route().local()) {
                metrics.engineConnectionLosses.increment();
            }
        }
        boolean mayCommit = mayCommit(response.execution(), inTransaction);
        reportOutcome(
                response,
                FailurePolicy.onConnectionLost(session.client().isKilled(), isWriter, inTransaction, mayCommit));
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
        if (response == null || response.backend() != backend || response.isHeld()) {
            return FailurePolicy.Drain.CLOSE;
        }
        boolean inTransaction = session.state().inTransaction();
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
            case ROLLED_BACK -> {
                onRollbackReported(response.request());
                metrics.increment(ProxyCounter.ROLLBACKS);
                if (canSendError) {
                    session.client().write(ProxyErrors.rolledBack(), sequenceId);
                    session.client().flush();
                    session.client().finish();
                } else {
                    session.client().close();
                }
            }
        }
    }
}
