package io.shareddb.proxy.mysql.execution;

import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCountUtil;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.PayloadEncoder;
import io.shareddb.protocol.wire.SequenceCounter;
import io.shareddb.proxy.core.PoisonQueryGuard;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.policy.FailurePolicy.Outcome;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.TracedCommit;
import io.shareddb.proxy.mysql.state.DeferredBegin;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.List;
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
        private final DeferredBegin begin = session.state().deferredBegin();
        private final boolean isPlainBegin;

        ForwardedResponseListener(
                Execution execution, ClientCommand request, Backend backend, @Nullable TracedCommit trace) {
            super(ForwardingPath.this.session, ForwardingPath.this.events, execution, request, backend);
            this.trace = trace;
            this.isPlainBegin = request.statement().kind() == Statement.Kind.BEGIN
                    && request.command() == CommandCode.QUERY
                    && request.allowsPreamble()
                    && !backend.mayRestoreSettings()
                    && DeferredBegin.isPlain(request.text(), session.state());
        }

        @Override
        void send(@Nullable ByteBuf packet) {
            OkPacket known = isPlainBegin ? begin.knownAnswer(request.text()) : null;
            if (known != null) { // The journal and the statistics treat this answer like the leader's.
                ReferenceCountUtil.release(packet);
                begin.defer(backend);
                SequenceCounter sequence = new SequenceCounter();
                sequence.set(1);
                stream().feed(PayloadEncoder.frame(backend.channel().alloc(), known, sequence));
                return;
            }
            if (carriesBegin) {
                begin.clear();
                backend.preamble().addStatement(DeferredBegin.SQL);
                backend.applySessionChanges(List.of());
            }
            super.send(packet);
        }

        @Override
        @Nullable
        TracedCommit trace() {
            return trace;
        }

        @Override
        boolean mayRelease(OkPacket ok, @Nullable String gtid, long seq) {
            if (isPlainBegin) {
                begin.onAnswered(request.text(), ok);
            }
            if (gtid != null) {
                recordCommit(gtid, seq);
            }
            return true; // The leader has already waited for the log.
        }

        @Override
        boolean interceptError(ErrPacket error, boolean nothingForwarded) {
            if (nothingForwarded && ProxyErrors.isNotLeader(error)) {
                backend.onDismissed();
                backend.endResponse();
                if (carriesBegin) {
                    begin.defer(backend);
                }
                events.notExecuted(this);
                if (error.equals(ProxyErrors.preambleFailed(ProxyErrors.interrupted()))) {
                    active.fail(ProxyErrors.interrupted()); // KILL QUERY was meant for the command.
                }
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
            if (nothingForwarded && error.equals(ProxyErrors.rolledBack())) { // The leader has ended its session.
                backend.endResponse();
                events.abandon(this, Outcome.ROLLED_BACK);
                return true;
            }
            if (engineLost) {
                request.fingerprint().ifPresent(poisonQueries::recordCrash);
                session.client().closeAfterCommand();
            }
            if (ProxyErrors.isStateLost(error)) {
                session.client().closeAfterCommand();
            }
            if (ProxyErrors.isConnectionLost(error) || error.equals(ProxyErrors.killed())) {
                // The client's driver reports the lost connection itself. A killed command may have committed.
                events.disconnect(this);
                return true;
            }
            return false;
        }
    }
}
