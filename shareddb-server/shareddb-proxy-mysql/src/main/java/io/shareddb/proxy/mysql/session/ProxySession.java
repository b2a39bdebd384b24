package io.shareddb.proxy.mysql.session;

import static io.shareddb.protocol.wire.Packets.HEADER_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.relay.CommandStream;
import io.shareddb.protocol.relay.ProtocolErrors;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.proxy.continuity.SessionValues;
import io.shareddb.proxy.mysql.auth.Authentication;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.backend.Preamble;
import io.shareddb.proxy.mysql.client.BinlogReaders;
import io.shareddb.proxy.mysql.client.ClientConnection;
import io.shareddb.proxy.mysql.client.OneShotQueries;
import io.shareddb.proxy.mysql.client.ProxyNode;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.client.SessionHandle;
import io.shareddb.proxy.mysql.client.SessionRegistry;
import io.shareddb.proxy.mysql.command.LongStatement;
import io.shareddb.proxy.mysql.command.Request;
import io.shareddb.proxy.mysql.execution.CommandExecutor;
import io.shareddb.proxy.mysql.execution.Diagnostics;
import io.shareddb.proxy.mysql.local.BinlogCommands;
import io.shareddb.proxy.mysql.local.BinlogStatements;
import io.shareddb.proxy.mysql.local.KillHandler;
import io.shareddb.proxy.mysql.local.ProxyStatements;
import io.shareddb.proxy.mysql.local.SessionQueries;
import io.shareddb.proxy.mysql.sql.ClassificationCache;
import io.shareddb.proxy.mysql.sql.KillStatement;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.StatementClassifier;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The command loop of one client session. It reads a command, lets the {@link CommandParser} plan it, answers it or
 * passes it to the {@link CommandExecutor}, and continues with the next one. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel, which closes the session.
public final class ProxySession extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(ProxySession.class);

    private final ClientConnection client;
    private final Session session;
    private final CommandExecutor executor;
    private final IdleTimeout idleTimeout;
    private final SessionStarter starter;
    private final CommandParser parser;
    private final ResultReporter results;
    private final KillHandler killHandler;
    private final BinlogCommands binlogCommands;
    private final Authentication auth;
    private final SessionRegistry sessions;
    private final SessionHandle handle;
    private @Nullable ChangeUser changeUser;

    /** Creates the sessions of one proxy, and gives each of their parts the shared objects it needs. Thread-safe. */
    public static final class Factory {
        private final ProxyNode node;
        private final Authentication auth;
        private final SessionRegistry sessions;
        private final CommandExecutor.Shared shared;
        private final ClassificationCache classifications = new ClassificationCache();
        private final BinlogReaders binlogReaders = new BinlogReaders();

        public Factory(ProxyNode node, Authentication auth, SessionRegistry sessions, CommandExecutor.Shared shared) {
            this.node = node;
            this.auth = auth;
            this.sessions = sessions;
            this.shared = shared;
        }

        /** Creates the session of {@code channel}, which must be registered with its event loop. */
        public ProxySession create(long id, Channel channel) {
            return new ProxySession(this, id, channel);
        }
    }

    private ProxySession(Factory factory, long id, Channel channel) {
        CommandExecutor.Shared shared = factory.shared;
        OneShotQueries queries = shared.queries();
        CommandStream commands = new CommandStream(
                channel.alloc(), factory.node.config().limits().maxPayloadBytes(), new Commands());
        this.auth = factory.auth;
        this.sessions = factory.sessions;
        this.client = new ClientConnection(channel, commands, new Lifecycle(), factory.node.nanoTime());
        this.session = new Session(factory.node, shared.memory(), shared.watermark(), id, client);
        this.executor = new CommandExecutor(session, shared);
        this.idleTimeout = new IdleTimeout(session, executor, shared.idleReaper());
        this.starter = new SessionStarter(
                session,
                auth,
                shared.watermark(),
                executor,
                idleTimeout,
                new WrongPasswords(session, shared.connector()));
        this.killHandler = new KillHandler(session, sessions, queries, auth.accounts());
        this.binlogCommands =
                new BinlogCommands(session, auth.accounts(), factory.binlogReaders::start, starter::beginDump);
        this.results = new ResultReporter(session);
        this.parser = new CommandParser(
                session,
                factory.classifications,
                executor.recorder(),
                results,
                killHandler,
                new ProxyStatements(session, sessions, queries, factory.binlogReaders.lookups()),
                new SessionQueries(session, sessions, queries, killHandler),
                new BinlogStatements(session, auth.accounts(), factory.binlogReaders, sessions, queries));
        this.handle = new RegisteredSession(session, killHandler, executor, idleTimeout);
    }

    public SessionStarter starter() {
        return starter;
    }

    /** Returns the view of this session for the registry. */
    public SessionHandle handle() {
        return handle;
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

    /** Closes the session after its channel has closed. */
    public void channelClosed() {
        client.markClosed();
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
            execute(packet);
        }

        @Override
        public void onLargeCommand(ByteBuf head) {
            run(parser.parseLarge(head));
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
            if (changeUser != null) {
                changeUser.onAuthResponse(body);
            }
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
            results.onAnswered();
            executor.commandAnswered();
            idleTimeout.onResponseSent();
            client.expectCommand();
            session.nextCommand();
        }

        @Override
        public void commandFailed(ErrPacket error) {
            Diagnostics.onOwnError(session, error);
        }

        @Override
        public SessionValues handover() {
            return session.state().deferred().handover();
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
            results.onClosed();
            boolean reusable = executor.areBackendsReusable();
            sessions.remove(handle);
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

    /** Executes a command that concerns the connection itself, or else its plan. This method owns {@code packet}. */
    private void execute(ByteBuf packet) {
        int command = packet.getUnsignedByte(packet.readerIndex() + HEADER_BYTES);
        switch (command) {
            case CommandCode.QUIT -> {
                packet.release();
                client.close();
            }

            case CommandCode.REGISTER_REPLICA, CommandCode.BINLOG_DUMP, CommandCode.BINLOG_DUMP_GTID ->
                binlogCommands.execute(packet);

            case CommandCode.PING -> {
                packet.release();
                if (!endIfDismissed(true)) {
                    ping();
                }
            }
            case CommandCode.RESET_CONNECTION -> {
                packet.release();
                reset();
            }
            case CommandCode.CHANGE_USER -> {
                try {
                    changeUser = ChangeUser.read(session, auth, starter, packet);
                } finally {
                    packet.release();
                }
                changeUser.start();
            }
            case Preamble.COMMAND, Preamble.CHECK -> executePreamble(command, packet);
            default -> run(parser.parse(command, packet));
        }
    }

    private void reset() {
        Optional<String> role = session.state().roleStatement().filter(sql -> !session.isPeer());
        CompletionStage<?> released = starter.releaseLocks();
        starter.reset();
        var _ = released.thenRun(() -> {
            if (session.isClosed()) {
                return;
            }
            if (role.isPresent()) { // An engine's reset keeps the roles. The statement's answer serves as the reset's.
                run(parser.parse(
                        CommandCode.QUERY,
                        InternalQuery.queryPacket(session.channel().alloc(), role.get(), session.capabilities())));
            } else {
                client.reply(OkPacket.of(session.state().lastStatus()));
            }
        });
    }

    /** Ends the session instead of running its command, if the node stops. Returns true if so. */
    private boolean endIfDismissed(boolean isValidation) {
        boolean ends = sessions.dismissal().refuses(isValidation)
                && !session.isPeer()
                && !session.state().lastStatus().has(StatusFlag.IN_TRANSACTION);
        if (ends) {
            client.refuseAndClose(ProxyErrors.shutdown());
        }
        return ends;
    }

    private void executePreamble(int command, ByteBuf packet) {
        if (!session.isPeer()) {
            run(parser.parse(command, packet));
            return;
        }
        client.mute();
        if (command == Preamble.COMMAND) {
            execute(Preamble.unwrap(packet));
            return;
        }
        String check = packet.skipBytes(HEADER_BYTES + 1).toString(StandardCharsets.UTF_8);
        packet.release();
        int end = check.indexOf(0);
        run(new Plan.Ask(
                check.substring(0, end),
                result -> check.substring(end + 1).equals(result.value().orElse(null))
                        ? Plan.OK
                        : Plan.reject(ProxyErrors.stateLost(StateKind.SETTING))));
    }

    private void run(Plan plan) {
        switch (plan) {
            case Plan.Forward forward -> {
                // A pool resets its settings after a commit, and an error there would look like a failed commit.
                boolean isWork = forward.command().runsStatement()
                        && forward.command().statement().kind() != Statement.Kind.SET;
                if (isWork && endIfDismissed(false)) {
                    forward.command().release();
                } else {
                    executor.start(forward.command());
                }
            }
            case Plan.Local local -> {
                Diagnostics.onOwnStatement(session);
                local.reply().sendTo(session);
            }
            case Plan.Silent _ -> client.finish();
            case Plan.Deferred deferred -> runLater(deferred.plan().toCompletableFuture());
            case Plan.Ask ask ->
                executor.start(new Request.ProxyQuery(
                        Statement.of(Statement.Kind.READ, Statement.Target.LEADER),
                        ask.sql(),
                        result -> run(result.error()
                                .map(Plan::reject)
                                .orElseGet(() -> ask.next().apply(result)))));
            case Plan.ComputeKill computed -> kill(computed.kill());
            case Plan.ReceiveLong text -> executor.receiveLong(text.command(), text.textOffset(), text.check());
            case Plan.Reject reject -> {
                switch (reject.mode()) {
                    case NOW -> client.reply(reject.error());
                    case WHEN_RECEIVED -> executor.active().refuseWhenSent(reject.error());
                    case AND_CLOSE -> client.refuseAndClose(reject.error());
                }
            }
            default -> throw new IllegalStateException("unknown plan: " + plan);
        }
    }

    /**
     * Runs {@code plan} when it completes. A failure closes the session, because the client would otherwise wait
     * forever.
     */
    private void runLater(CompletableFuture<Plan> plan) {
        if (plan.isDone() && !plan.isCompletedExceptionally()) {
            run(plan.join());
            return;
        }
        plan.thenAccept(this::run).whenComplete((done, failure) -> {
            if (failure != null) {
                log.debug("session {} failed: {}", session.id(), failure.toString());
                session.channel().close();
            }
        });
    }

    /**
     * Answers {@code COM_PING}. Also pings a backend that holds state, so that it does not reach its
     * {@code wait_timeout}.
     */
    private void ping() {
        StateKind lost = session.state().lost().fatal();
        if (lost != null && !session.isPeer()) { // A pool then replaces the session before an application gets it.
            client.refuseAndClose(ProxyErrors.stateLost(lost));
            return;
        }
        if (!session.isPeer()) { // A peer also pings its idle connections.
            session.backends().forget(StateKind.ROW_COUNT, null);
        }
        Runnable response = () -> client.reply(OkPacket.of(session.state().lastStatus()));
        SessionState state = session.state();
        session.backends().all().stream()
                .filter(backend -> state.deferred().needs(backend)
                        || (backend.route().role() == ConnectionRole.WRITER && state.isPinned()))
                .filter(Backend::isIdle)
                .findFirst()
                .ifPresentOrElse(backend -> InternalQuery.ping(backend).thenRun(response), response);
    }

    private void kill(KillStatement kill) {
        run(Plan.replyWith(killHandler.kill(kill)));
    }

    /** Evaluates the id expression in the client's session, and then kills the session with that id. */
    private void kill(KillStatement.Computed kill) {
        String sql = "SELECT CAST((" + kill.id() + ") AS SIGNED) LIMIT 1";
        Statement query = StatementClassifier.classify(sql, session.state().backslashEscapes());
        if (query.kind() != Statement.Kind.READ || query.mayPin()) {
            client.reply(ProxyErrors.refused(new StatementPolicy.Refusal(
                    "KILL with this expression", "it may have side effects; compute the id first")));
            return;
        }
        executor.start(new Request.ProxyQuery(query, ClientCharset.unmarkTrailingBytes(sql), response -> {
            long id = response.value()
                    .filter(text -> text.matches("\\d+"))
                    .map(Long::parseLong)
                    .orElse(0L);
            response.error().ifPresentOrElse(client::reply, () -> kill(new KillStatement(id, kill.queryOnly())));
        }));
    }
}
