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
import org.jspecify.annotations.Nullable;

/**
 * Sends a session's command to the backend that executes it. The command is sent unchanged, with the backend's id for a
 * prepared statement, or in chunks while the client is still sending. Event loop only.
 */
final class CommandForwarder {
    private final Session session;
    private final ActiveCommand active;
    private final SessionTokens tokens;
    private final SessionOrigin origin;
    private final InFlightCommand.Listener responses;

    private final ProxyContext context;

    CommandForwarder(
            Session session,
            ActiveCommand active,
            SessionTokens tokens,
            SessionOrigin origin,
            InFlightCommand.Listener responses) {
        this.session = session;
        this.active = active;
        this.tokens = tokens;
        this.origin = origin;
        this.responses = responses;
        this.context = session.context();
    }

    /** Sends the command to {@code backend}, which must be ready. */
    void send(Execution execution, Backend backend) {
        Request request = execution.request();
        ConnectionRole link = backend.route().link();
        if (request.command() < 0) {
            completeLogin(backend);
            return;
        }
        if (request.prepared() != null && !aim(request, request.prepared(), backend)) {
            active.fail(ProxyErrors.typesMissing());
            return;
        }
        if (tokens.intercept(request, backend)) {
            return;
        }
        origin.sending();
        session.state().lastLink(link);
        (link == ConnectionRole.READER ? context.metrics().localStatements : context.metrics().leaderStatements)
                .increment();
        ResponseStream.Form form = request.form();
        if (form == null) {
            sendUnanswered(execution, backend);
            return;
        }
        session.state().mark(request.statement(), context.metrics());
        InFlightCommand next = new InFlightCommand(session, origin, responses, request, backend, form);
        execution.sent(next);
        next.stream().requestEndedWith(session.client().commands().lastSequence());
        ByteBuf packet = packetFor(request, backend);
        backend.send(packet, next.stream());
        if (request.large()) {
            active.longStatement().ifPresentOrElse(statement -> statement.sendTo(backend), this::passLarge);
        }
    }

    /**
     * Replaces the statement id in a command with the id on {@code backend}. Returns false if the command cannot be
     * executed there.
     */
    private boolean aim(Request request, PreparedStatement prepared, Backend backend) {
        Backend.Installed installed = backend.installed(prepared.id());
        if (installed == null) {
            return true; // The statement was never prepared on this backend, so it needs no reset.
        }
        ByteBuf packet = request.packet();
        if (packet != null) {
            PreparedStatement.setId(packet, installed.id());
        } else {
            session.client().commands().setInt(1, (int) installed.id());
        }
        if (request.command() == CommandCode.STMT_SEND_LONG_DATA) {
            prepared.longDataAt(backend);
        }
        boolean executes =
                request.command() == CommandCode.STMT_EXECUTE || request.command() == CommandCode.STMT_BULK_EXECUTE;
        return !executes
                || packet != null
                || request.bringsTypes()
                || installed.typesVersion() == prepared.typesVersion();
    }

    /** Returns the packet to send, which the caller owns. The request keeps its own reference for a retry. */
    private @Nullable ByteBuf packetFor(Request request, Backend backend) {
        PreparedStatement prepared = request.prepared();
        ByteBuf packet = request.packet();
        boolean executes =
                request.command() == CommandCode.STMT_EXECUTE || request.command() == CommandCode.STMT_BULK_EXECUTE;
        if (prepared == null || !executes) {
            return request.retainedPacket();
        }
        Backend.Installed installed = backend.installed(prepared.id());
        boolean known = installed != null && installed.typesVersion() == prepared.typesVersion();
        prepared.executedAt(backend);
        backend.installedTypes(prepared.id(), prepared.typesVersion());
        return packet == null || known || request.bringsTypes()
                ? request.retainedPacket()
                : prepared.withTypes(session.channel().alloc(), request.command(), packet);
    }

    private void sendUnanswered(Execution execution, Backend backend) {
        Request request = execution.request();
        ByteBuf packet = request.takePacket();
        if (packet != null) {
            backend.write(packet);
        }
        if (request.large()) {
            execution.sent(
                    new InFlightCommand(session, origin, responses, request, backend, ResponseStream.Form.RESULTS));
            passLarge();
        } else {
            session.client().finish();
        }
    }

    /** Completes a login or a change of user, which only needed a backend. */
    private void completeLogin(Backend backend) {
        active.cancel();
        if (session.client().isLoggingIn()) {
            session.state()
                    .answered(backend.route().link(), backend.agreed().ok().status());
            session.client().completeLogin(backend.agreed().ok());
        }
    }

    private void passLarge() {
        session.channel().config().setAutoRead(true);
        session.client().commands().passLarge();
    }

    /** Forwards bytes of a long command or of a file. This method owns {@code bytes}. */
    void passToBackend(ByteBuf bytes) {
        InFlightCommand open = active.inFlight();
        if (open == null) {
            bytes.release();
            return;
        }
        Channel engine = open.backend().channel();
        open.backend().write(bytes);
        if (!engine.isWritable()) {
            session.channel().config().setAutoRead(false);
        }
    }

    /** Handles the end of a long command or of a file. The client now waits for the response. */
    void passedToBackend() {
        session.client().updateReading();
        InFlightCommand open = active.inFlight();

        Request request = active.current();
        if (open == null) {
            ErrPacket error = active.takeRefusal();
            if (error != null) {
                if (request != null && request.form() == null) {
                    session.client().finish();
                } else {
                    session.client().reply(error);
                }
            }
        } else if (open.request().form() == null) {
            active.endInFlight();
            session.client().finish();
        } else {
            open.stream().requestEndedWith(session.client().commands().lastSequence());
        }
    }
}
