package io.shareddb.proxy.mysql.session;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.shareddb.protocol.handshake.LoginAttempt;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.relay.CommandStream;
import io.shareddb.protocol.relay.ProtocolErrors;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.client.ClientConnection;
import io.shareddb.proxy.mysql.client.ProxyContext;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.client.SessionHandle;
import io.shareddb.proxy.mysql.execution.CommandExecutor;
import io.shareddb.proxy.mysql.execution.LongStatement;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.net.InetAddress;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The command loop of one client session. It reads a command, lets the {@link CommandHandler} answer it or pass it to
 * the {@link CommandExecutor}, and continues with the next one. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel, which closes the session.
public final class ProxySession extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(ProxySession.class);

    private final ClientConnection client;
    private final Session session;
    private final CommandExecutor executor;
    private final IdleTimeout idleTimeout;
    private final SessionStarter starter;
    private final CommandHandler handler;
    private final SessionHandle handle;

    /** Creates the session of {@code channel}, which must be registered with its event loop. */
    public ProxySession(ProxyContext context, long id, Channel channel) {
        CommandStream commands =
                new CommandStream(channel.alloc(), context.config().limits().maxPayloadBytes(), new Commands());
        this.client = new ClientConnection(channel, commands, new Lifecycle());
        this.session = new Session(context, id, client);
        this.executor = new CommandExecutor(session);
        this.idleTimeout = new IdleTimeout(session, executor);
        this.starter = new SessionStarter(session, executor, idleTimeout);
        this.handler = new CommandHandler(session, executor, starter);
        this.handle = new RegisteredSession(session, executor, idleTimeout);
    }

    /** Returns the view of this session for the registry. */
    public SessionHandle handle() {
        return handle;
    }

    /** Counts a failed login, and completes with {@code error} after a delay. */
    public CompletionStage<ErrPacket> denyLogin(InetAddress address, String user, Supplier<ErrPacket> error) {
        return starter.denyLogin(address, user, error);
    }

    /** Opens the first backend for an authenticated client. The returned stage fails with {@link SqlException}. */
    public CompletionStage<OkPacket> open(LoginAttempt attempt, SessionLogin.Principal principal, boolean isPeer) {
        return starter.open(attempt, principal, isPeer);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        client.read((ByteBuf) message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        client.flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        executor.clientWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        channelClosed();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        log.debug("session {} failed: {}", session.id(), cause.toString());
        if (cause instanceof MalformedPacketException
                && !client.isClosed()
                && executor.active().inFlight() == null) {
            client.refuseAndClose(ProtocolErrors.malformed(String.valueOf(cause.getMessage())));
        } else {
            client.channel().close();
        }
    }

    /** Closes the session after its channel has closed. A pending commit with a token completes first. */
    public void channelClosed() {
        if (executor.isCommitting()) {
            client.closeAfterCommand();
        } else {
            client.markClosed();
        }
    }

    /** Dispatches the client's packets. */
    private final class Commands implements CommandStream.Listener {
        @Override
        public boolean admits(int bytes) {
            return session.memory()
                    .admitCommand(
                            bytes,
                            session.state().inTransaction() || session.state().isPinned());
        }

        @Override
        public void onCommand(ByteBuf packet) {
            handler.onCommand(packet);
        }

        @Override
        public void onLargeCommand(ByteBuf head) {
            handler.onLargeCommand(head);
        }

        @Override
        public void onData(ByteBuf bytes) {
            executor.forwardChunk(bytes);
        }

        @Override
        public void onDataComplete() {
            executor.endOfChunks();
        }

        @Override
        public void onAuthResponse(ByteBuf body) {
            handler.onAuthResponse(body);
        }

        @Override
        public void onProtocolError(ErrPacket error) {
            client.refuseAndClose(error);
        }
    }

    /** Releases the resources of a command or of the whole session. */
    private final class Lifecycle implements ClientConnection.Listener {
        @Override
        public void commandAnswered() {
            executor.active().finish();
            session.memory().commandEnded(session.state().retainedBytes());
            idleTimeout.onResponseSent();
            client.expectCommand();
            session.nextCommand();
        }

        @Override
        public void loginFailed() {
            executor.active().cancel();
        }

        @Override
        public void memoryGranted() {
            executor.active().longStatement().ifPresent(LongStatement::resume);
        }

        @Override
        public void closed() {
            boolean reusable = executor.areBackendsReusable();
            session.context().sessions().remove(handle);
            idleTimeout.close();
            client.discard();
            executor.close(reusable);
            session.state().discard();
            session.memory().commandEnded(0);
            session.memory().responseDrained();
            executor.active().discard();
            client.failLogin(ProxyErrors.shutdown());
        }
    }
}
