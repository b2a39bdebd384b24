package io.shareddb.proxy.mysql.execution;

import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.core.PoisonQueryGuard;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.sql.SessionReferences;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.TracedCommit;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import org.jspecify.annotations.Nullable;

/**
 * The path to the leader's proxy, which runs the command on its own {@link EnginePath} and applies the commit gate.
 * Event loop only.
 */
final class ForwardingPath extends BackendPath {
    private final PoisonQueryGuard poisonQueries;

    ForwardingPath(
            Session session, CurrentExecution active, ResponseListener.Events events, PoisonQueryGuard poisonQueries) {
        super(session, active, events);
        this.poisonQueries = poisonQueries;
    }

    /**
     * Fetches {@code FOUND_ROWS()} from this follower's engine and inlines it in a statement that goes to the leader.
     */
    @Override
    boolean beginStep(Execution execution, ClientCommand request, Backend backend, Execution.StepListener step) {
        Backend reader = session.backends().get(ConnectionRole.READER);
        SessionState state = session.state();
        String sql = request.text();
        if (reader == null
                || !state.selectedLocally()
                || request.command() != CommandCode.QUERY
                || request.isRewritten()
                || state.charset() != ClientCharset.PLAIN
                || !SessionReferences.usesFoundRows(sql)
                || SessionReferences.withFoundRows(sql, state.backslashEscapes(), 0)
                        .equals(sql)) {
            return false;
        }
        InternalQuery.run(reader, "SELECT BINARY FOUND_ROWS()").thenAccept(result -> {
            if (execution.isWaiting() && result.value().isPresent()) {
                request.rewrite(
                        sql.length(),
                        SessionReferences.withFoundRows(
                                sql,
                                state.backslashEscapes(),
                                Long.parseLong(result.value().get())));
            }
            state.forgetResults(ConnectionRole.READER); // The query has replaced the value.
            step.stepCompleted();
        });
        return true;
    }

    @Override
    ResponseListener newResponseListener(Execution execution, ClientCommand request, Backend backend) {
        boolean traceable = request.statement().kind() == Statement.Kind.COMMIT
                && request.command() == CommandCode.QUERY
                && !request.large()
                && session.state().inTransaction()
                && execution.tracing() != Execution.Tracing.REFUSED
                && TracedCommit.canReplace(request.text());
        return new ForwardedResponseListener(
                execution,
                request,
                backend,
                traceable ? currentGeneration().map(TracedCommit::create).orElse(null) : null);
    }

    /** Follows a response of the leader's proxy, and handles the errors that only proxies exchange. */
    private final class ForwardedResponseListener extends ResponseListener {
        private final @Nullable TracedCommit trace;

        ForwardedResponseListener(
                Execution execution, ClientCommand request, Backend backend, @Nullable TracedCommit trace) {
            super(ForwardingPath.this.session, ForwardingPath.this.events, execution, request, backend);
            this.trace = trace;
        }

        @Override
        @Nullable
        TracedCommit trace() {
            return trace;
        }

        @Override
        boolean mayRelease(OkPacket ok, @Nullable String gtid, long seq) {
            if (gtid != null) {
                recordCommit(gtid, seq);
            }
            return true; // The leader has already waited for the log.
        }

        @Override
        boolean interceptError(ErrPacket error, boolean nothingForwarded) {
            if (nothingForwarded && ProxyErrors.isNotLeader(error)) {
                backend.endResponse();
                events.notExecuted(this);
                return true;
            }
            if (trace != null && error.equals(ProxyErrors.untraceable())) {
                backend.endResponse();
                events.untraceable(this);
                return true;
            }
            boolean engineLost = ProxyErrors.isOutcomeUnknown(error) || ProxyErrors.isConnectionLost(error);
            if ((engineLost || error.equals(ProxyErrors.rolledBack())) && events.interrupted(this)) {
                return true;
            }
            if (engineLost) {
                request.fingerprint().ifPresent(poisonQueries::recordCrash);
                session.client().closeAfterCommand();
            }
            if (ProxyErrors.isConnectionLost(error)) {
                events.disconnect(this); // The client's driver reports the lost connection itself.
                return true;
            }
            return false;
        }
    }
}
