package io.shareddb.proxy.mysql.execution;

import io.shareddb.proxy.config.ProxyMetrics;
import io.shareddb.proxy.core.FailurePolicy;
import io.shareddb.proxy.core.FailurePolicy.Outcome;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.state.SessionConnections;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;

/** Handles the loss of a session's backend and reports it to the client. Event loop only. */
final class ConnectionLossHandler {
    private final Session session;
    private final ActiveCommand active;
    private final SessionTokens tokens;
    private final StatementRecorder recorder;

    private final ProxyMetrics metrics;
    private final SessionConnections links;
    private boolean engineLost; // Set only for peers, whose own proxy reports the lost state to the client.

    ConnectionLossHandler(Session session, ActiveCommand active, SessionTokens tokens, StatementRecorder recorder) {
        this.session = session;
        this.active = active;
        this.tokens = tokens;
        this.recorder = recorder;
        this.metrics = session.context().metrics();
        this.links = session.links();
    }

    /** Reports state that was lost with an earlier backend. Returns true if {@code request} must not be executed. */
    boolean report(Request request) {
        if (engineLost) {
            if (request.form() == null) {
                session.client().close();
            } else {
                session.client().refuseAndClose(ProxyErrors.notLeading());
            }
            return true;
        }
        SessionState state = session.state();
        if (state.lost().stateLost()
                || (state.lost().sequenceValuesLost() && InsertIdUse.namesSequenceValue(request))) {
            session.client().refuseAndClose(ProxyErrors.stateLost());
            return true;
        }
        if (state.lost().insertIdLost() && InsertIdUse.isLikely(request)) {
            session.client().refuseAndClose(ProxyErrors.insertIdLost());
            return true;
        }
        if (!state.lost().transactionLost() || request.command() < 0) {
            return false;
        }
        state.lost().transactionLossReported();
        if (request.statement().kind() == Kind.ROLLBACK) {
            return false;
        }
        metrics.rollbacks.increment();
        active.fail(ProxyErrors.rolledBack());
        return true;
    }

    /** Handles a backend that was lost or must be closed now. */
    void lose(Backend backend) {
        InFlightCommand open = active.inFlight();
        boolean inTransaction = session.state().inTransaction();
        giveUp(backend);
        if (open == null || open.backend() != backend) {
            backend.close();
        } else if (open.isHeld()) {
            backend.detach();
            open.resolve();
        } else {
            active.endInFlight();
            abandon(open, backend.route().link() == ConnectionRole.WRITER, inTransaction);
            backend.close();
        }
    }

    private void giveUp(Backend backend) {
        if (backend.route().link() == ConnectionRole.WRITER && links.has(backend)) {
            engineLost |= session.isPeer();
            session.state().writerLost();
            tokens.release();
        }
        links.forget(backend);
    }

    /** Ends the command in flight with {@code outcome} and closes its backend. */
    void end(InFlightCommand open, Outcome outcome) {
        active.endInFlight();
        giveUp(open.backend());
        tell(open, outcome);
        open.backend().close();
        open.stream().cancel();
    }

    /**
     * Handles a former leader's response that it has not executed {@code refused}. Returns true if the caller must
     * retry the command.
     */
    boolean notExecuted(InFlightCommand refused) {
        active.endInFlight();
        giveUp(refused.backend());
        refused.backend().close();
        if (refused.request().large()) { // Most of the command is no longer buffered, so it cannot be retried.
            metrics.rollbacks.increment();
            session.state().lost().transactionLossReported();
            active.fail(ProxyErrors.rolledBack());
            return false;
        }
        metrics.retried.increment();
        return true;
    }

    /**
     * Reports the outcome of a command whose backend is lost. The command is never retried, because it may have crashed
     * the engine and would crash the next one too.
     */
    private void abandon(InFlightCommand open, boolean isWriter, boolean inTransaction) {
        if (open.backend().isLost() && !session.client().isKilled()) {
            suspect(open.request());
            if (open.backend().route().local()) {
                metrics.lostWithEngine.increment();
            }
        }
        boolean mayCommit = mayCommit(open.request(), inTransaction);
        tell(open, FailurePolicy.onConnectionLost(session.client().isKilled(), isWriter, inTransaction, mayCommit));
    }

    /** Records that an engine stopped while it was executing {@code request}. */
    private void suspect(Request request) {
        request.fingerprint().ifPresent(session.context().suspects()::lost);
    }

    private static boolean mayCommit(Request request, boolean inTransaction) {
        return (request.refusedLocally() && !inTransaction)
                || request.statement().mayCommit(inTransaction);
    }

    /** Decides how to drain {@code backend}, which is connected to a former leader. */
    FailurePolicy.Drain drain(Backend backend) {
        InFlightCommand open = active.inFlight();
        if (open == null || open.backend() != backend || open.isHeld()) {
            return FailurePolicy.Drain.CLOSE;
        }
        boolean inTransaction = session.state().inTransaction();
        return FailurePolicy.onLeaderChange(
                !backend.route().local(), inTransaction, mayCommit(open.request(), inTransaction));
    }

    /** Reports {@code outcome} to the client for a command that is no longer in flight. */
    private void tell(InFlightCommand open, Outcome outcome) {
        recorder.failed(open.request());
        boolean takesError =
                open.stream().takesError() && !session.client().commands().passing();
        int number = (open.stream().lastSequence() + 1) & 0xff;
        switch (outcome) {
            case KILLED -> {
                // Engines simply close the connection. After error 1927, drivers would assume that it is still usable.
                if (takesError && session.isPeer()) {
                    session.client().refuseAndClose(ProxyErrors.killed(), number);
                } else {
                    session.client().close();
                }
            }
            case UNKNOWN -> {
                metrics.unknownOutcomes.increment();
                if (takesError) {
                    session.client().refuseAndClose(ProxyErrors.outcomeUnknown(), number);
                } else {
                    session.client().close();
                }
            }
            case CONNECTION_LOST -> {
                if (takesError) {
                    session.client().refuseAndClose(ProxyErrors.connectionLost(), number);
                } else {
                    session.client().close();
                }
            }
            case ROLLED_BACK -> {
                session.state().lost().transactionLossReported();
                metrics.rollbacks.increment();
                if (takesError) {
                    session.client().write(ProxyErrors.rolledBack(), number);
                    session.client().flush();
                    session.client().finish();
                } else {
                    session.client().close();
                }
            }
        }
    }
}
