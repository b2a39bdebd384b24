package io.shareddb.proxy.mysql.execution;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.relay.ResponseStream;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.client.ProxyContext;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import io.shareddb.proxy.stats.ProxyCounter;
import org.jspecify.annotations.Nullable;

/**
 * Sends a session's command to the backend that executes it. The command is sent unchanged, with the backend's id for a
 * prepared statement, or in chunks while the client is still sending. Event loop only.
 */
final class CommandForwarder {
    private final Session session;
    private final ActiveCommand active;
    private final TransactionTokens tokens;
    private final CommitAttribution attribution;
    private final InFlightCommand.Listener responseListener;

    private final ProxyContext context;

    CommandForwarder(
            Session session,
            ActiveCommand active,
            TransactionTokens tokens,
            CommitAttribution attribution,
            InFlightCommand.Listener responseListener) {
        this.session = session;
        this.active = active;
        this.tokens = tokens;
        this.attribution = attribution;
        this.responseListener = responseListener;
        this.context = session.context();
    }

    /** Sends the command to {@code backend}, which must be ready. */
    void send(Execution execution, Backend backend) {
        Request request = execution.request();
        ConnectionRole role = backend.route().role();
        if (request.command() < 0) {
            completeLogin(backend);
            return;
        }
        if (request.prepared() != null && !translateStatementId(request, request.prepared(), backend)) {
            active.fail(ProxyErrors.typesMissing());
            return;
        }
        if (tokens.intercept(request, backend)) {
            return;
        }
        attribution.beforeSend();
        session.state().lastRole(role);
        context.metrics()
                .increment(
                        role == ConnectionRole.READER ? ProxyCounter.LOCAL_STATEMENTS : ProxyCounter.LEADER_STATEMENTS);
        ResponseStream.ResponseType responseType = request.responseType();
        if (responseType == null) {
            sendWithoutResponse(execution, backend);
            return;
        }
        session.state().beginStatement(request.statement(), context.metrics());
        InFlightCommand command =
                new InFlightCommand(session, attribution, responseListener, request, backend, responseType);
        execution.markSent(command);
        command.stream().setRequestSequence(session.client().commands().lastSequence());
        ByteBuf packet = packetFor(request, backend);
        backend.send(packet, command.stream());
        if (request.large()) {
            active.longStatement().ifPresentOrElse(statement -> statement.sendTo(backend), this::streamLargeCommand);
        }
    }

    /**
     * Replaces the statement id in a command with the id on {@code backend}. Returns false if the command cannot be
     * executed there.
     */
    private boolean translateStatementId(Request request, PreparedStatement prepared, Backend backend) {
        Backend.ServerStatement serverStatement = backend.serverStatement(prepared.id());
        if (serverStatement == null) {
            return true; // The statement was never prepared on this backend, so it needs no reset.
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
        boolean isExecute =
                request.command() == CommandCode.STMT_EXECUTE || request.command() == CommandCode.STMT_BULK_EXECUTE;
        return !isExecute
                || packet != null
                || request.includesTypes()
                || serverStatement.typesVersion() == prepared.typesVersion();
    }

    /** Returns the packet to send, which the caller owns. The request keeps its own reference for a retry. */
    private @Nullable ByteBuf packetFor(Request request, Backend backend) {
        PreparedStatement prepared = request.prepared();
        ByteBuf packet = request.packet();
        boolean isExecute =
                request.command() == CommandCode.STMT_EXECUTE || request.command() == CommandCode.STMT_BULK_EXECUTE;
        if (prepared == null || !isExecute) {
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

    private void sendWithoutResponse(Execution execution, Backend backend) {
        Request request = execution.request();
        ByteBuf packet = request.takePacket();
        if (packet != null) {
            backend.write(packet);
        }
        if (request.large()) {
            execution.markSent(new InFlightCommand(
                    session, attribution, responseListener, request, backend, ResponseStream.ResponseType.RESULTS));
            streamLargeCommand();
        } else {
            session.client().finish();
        }
    }

    /** Completes a login or a change of user, which only needed a backend. */
    private void completeLogin(Backend backend) {
        active.cancel();
        if (session.client().isLoggingIn()) {
            session.state()
                    .onResponse(backend.route().role(), backend.handshake().ok().status());
            session.client().completeLogin(backend.handshake().ok());
        }
    }

    private void streamLargeCommand() {
        session.channel().config().setAutoRead(true);
        session.client().commands().forwardLargeCommand();
    }

    /** Forwards bytes of a long command or of a file. This method owns {@code bytes}. */
    void forwardChunk(ByteBuf bytes) {
        InFlightCommand command = active.inFlight();
        if (command == null) {
            bytes.release();
            return;
        }
        Channel engine = command.backend().channel();
        command.backend().write(bytes);
        if (!engine.isWritable()) {
            session.channel().config().setAutoRead(false);
        }
    }

    /** Handles the end of a long command or of a file. The client now waits for the response. */
    void endOfChunks() {
        session.client().updateAutoRead();
        InFlightCommand command = active.inFlight();

        Request request = active.current();
        if (command == null) {
            ErrPacket error = active.takeRefusal();
            if (error != null) {
                if (request != null && request.responseType() == null) {
                    session.client().finish();
                } else {
                    session.client().reply(error);
                }
            }
        } else if (command.request().responseType() == null) {
            active.endInFlight();
            session.client().finish();
        } else {
            command.stream().setRequestSequence(session.client().commands().lastSequence());
        }
    }
}
