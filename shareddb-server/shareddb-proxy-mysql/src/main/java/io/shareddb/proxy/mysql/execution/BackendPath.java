package io.shareddb.proxy.mysql.execution;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.history.outcome.EpochGeneration;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.sql.TracedCommit;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.ProxyCounter;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends a client's command to a backend that already has the session's state. {@link EnginePath}
 * leads to this node's engine, and {@link ForwardingPath} to the leader's proxy. The command is sent unchanged, except
 * that a prepared statement's id is replaced with the backend's id. A long command is sent in chunks while the client
 * is still sending. Event loop only.
 */
abstract class BackendPath {
    final Session session;
    final ResponseListener.Events events;
    final CurrentExecution active;

    BackendPath(Session session, CurrentExecution active, ResponseListener.Events events) {
        this.session = session;
        this.active = active;
        this.events = events;
    }

    /** Called immediately before {@code request} is sent. Returns false if it was handled and must not be sent. */
    boolean beforeSend(ClientCommand request, Backend backend) {
        return true;
    }

    abstract ResponseListener newResponseListener(Execution execution, ClientCommand request, Backend backend);

    final Optional<EpochGeneration> currentGeneration() {
        return session.cluster().transactions().map(EpochGeneration::current);
    }

    /** Sends the command to {@code backend}, after all {@link ExecutionSteps}. */
    final void send(Execution execution, ClientCommand request, Backend backend) {
        ConnectionRole role = backend.route().role();
        if (request.prepared() != null && !translateStatementId(request, request.prepared(), backend)) {
            active.fail(ProxyErrors.typesMissing());
            return;
        }
        if (!beforeSend(request, backend)) {
            return;
        }
        session.state().lastRole(role);
        session.metrics()
                .increment(
                        role == ConnectionRole.READER ? ProxyCounter.LOCAL_STATEMENTS : ProxyCounter.LEADER_STATEMENTS);
        if (!request.hasResponse()) {
            sendWithoutResponse(execution, request, backend);
            return;
        }
        session.state().beginStatement(request.statement(), request::executedText, session.metrics());
        ResponseListener response = newResponseListener(execution, request, backend);
        execution.markSent(response);
        if (role == ConnectionRole.READER && request.isContinuation()) { // A transaction may have begun on the leader.
            response.stream().replaceSessionFlags(session.state().lastStatus());
        }
        request.editRows(response.stream());
        events.sending(response);
        response.stream().setRequestSequence(session.client().commands().lastSequence());
        TracedCommit trace = response.trace();
        ByteBuf packet = trace == null
                ? packetFor(request, backend)
                : InternalQuery.queryPacket(
                        backend.channel().alloc(),
                        trace.sql(),
                        backend.handshake().capabilities());
        response.send(packet);
        if (request.large()) {
            active.longStatement().ifPresentOrElse(statement -> statement.sendTo(backend), this::streamLargeCommand);
        }
    }

    /**
     * Replaces the statement id in a command with the id on {@code backend}. Returns false if the command cannot be
     * executed there.
     */
    private boolean translateStatementId(ClientCommand request, PreparedStatement prepared, Backend backend) {
        Backend.ServerStatement serverStatement = backend.serverStatement(prepared.id());
        if (serverStatement == null) {
            return true; // The statement was never prepared on this backend, so there is no id to translate.
        }
        ByteBuf packet = request.packet();
        if (packet != null) {
            PreparedStatement.setId(packet, serverStatement.id());
        } else {
            session.client().commands().setInt(1, (int) serverStatement.id());
        }
        if (request.command() == CommandCode.STMT_SEND_LONG_DATA) {
            prepared.longDataBackend(backend);
        }
        return !request.isExecute()
                || packet != null
                || request.includesTypes()
                || serverStatement.typesVersion() == prepared.typesVersion();
    }

    /** Returns the packet to send, which the caller owns. The request keeps its own reference for a retry. */
    private @Nullable ByteBuf packetFor(ClientCommand request, Backend backend) {
        PreparedStatement prepared = request.prepared();
        ByteBuf packet = request.packet();
        if (prepared == null || !request.isExecute()) {
            return request.retainedPacket();
        }
        Backend.ServerStatement serverStatement = backend.serverStatement(prepared.id());
        boolean hasCurrentTypes = serverStatement != null && serverStatement.typesVersion() == prepared.typesVersion();
        prepared.lastBackend(backend);
        backend.recordTypesSent(prepared.id(), prepared.typesVersion());
        return packet == null || hasCurrentTypes || request.includesTypes()
                ? request.retainedPacket()
                : prepared.withTypes(session.channel().alloc(), request.command(), packet);
    }

    private void sendWithoutResponse(Execution execution, ClientCommand request, Backend backend) {
        ByteBuf packet = request.takePacket();
        if (packet != null) {
            backend.write(packet);
        }
        if (request.large()) {
            execution.markSent(newResponseListener(execution, request, backend));
            streamLargeCommand();
        } else {
            session.client().finish();
        }
    }

    private void streamLargeCommand() {
        session.channel().config().setAutoRead(true);
        session.client().commands().forwardLargeCommand();
    }
}
