package io.shareddb.engine.mysql.relay;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.engine.mysql.flavor.ReplicaSession;
import io.shareddb.log.history.ReadableHistory;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.EventLoops;
import io.shareddb.log.io.SilenceLimit;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.tls.CertificateIssuer;
import io.shareddb.protocol.auth.AuthWorker;
import io.shareddb.protocol.auth.Credential;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.handshake.Authenticator;
import io.shareddb.protocol.handshake.LoginAttempt;
import io.shareddb.protocol.handshake.ServerLogin;
import io.shareddb.protocol.handshake.ServerLoginConfig;
import io.shareddb.protocol.packet.ColumnDefinition;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.TextResult;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.PayloadDecoder;
import io.shareddb.protocol.wire.PayloadEncoder;
import io.shareddb.protocol.wire.SequenceCounter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A binlog server from which a follower's engine replicates as it would from a source of its own flavor. It serves a
 * single engine, and closes the previous connection when that engine reconnects. Thread-safe.
 */
public final class BinlogServer implements AutoCloseable {
    private static final int SECRET_BYTES = 16;
    private static final int MAX_COMMAND_BYTES = 1 << 20;
    private static final Duration CERTIFICATE_LIFETIME = Duration.ofDays(3650);

    private final RelayConfig config;
    private final RelayDialect dialect;
    private final ReadableHistory history;
    private final ReplicaProgress progress;
    private final SecureRandom random;
    private final Credentials account;
    private final @Nullable SslContext tls;
    private final AuthWorker authWorker = new AuthWorker(Runnable::run); // no method here needs an RSA key
    private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final Channel server;
    private final AtomicLong connectionIds = new AtomicLong();

    /** Guarded by this object's lock, because connections arrive on different event loops. */
    private @Nullable BinlogDumpSession current;

    private long previousSentSeq;

    /**
     * Binds the server, and blocks until it is listening.
     *
     * @param progress the apply progress of the engine that will connect
     * @param group the event loops
     * @param random generates the account, which is valid for this instance only
     * @throws IOException if the address cannot be bound
     */
    public BinlogServer(
            RelayConfig config,
            MySqlFlavor flavor,
            ReadableHistory history,
            ReplicaProgress progress,
            EventLoopGroup group,
            SecureRandom random)
            throws IOException {
        this.config = config;
        this.dialect = flavor.relay();
        this.history = history;
        this.progress = progress;
        this.random = random;
        this.account = new Credentials("relay-" + randomHex(4), randomHex(SECRET_BYTES));
        this.tls = config.encrypted() ? createTlsContext() : null;
        var bind = new ServerBootstrap()
                .group(group)
                .channel(EventLoops.serverChannel(group))
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        SilenceLimit.SESSION.applyTo(channel); // An external engine may be on another machine.
                        accept(channel);
                    }
                })
                .bind(config.host(), config.port())
                .awaitUninterruptibly();
        if (!bind.isSuccess()) {
            throw new IOException(
                    "cannot listen for the engine on " + config.host() + ":" + config.port(), bind.cause());
        }
        this.server = bind.channel();
    }

    /** The engine does not verify the certificate, so a temporary one suffices. */
    private static SslContext createTlsContext() throws IOException {
        KeyPair keys = CertificateIssuer.generateKeyPair();
        Instant now = Instant.now();
        var content = new CertificateIssuer.Content("relay", List.of(), now, now.plus(CERTIFICATE_LIFETIME));
        return SslContextBuilder.forServer(keys.getPrivate(), CertificateIssuer.selfSigned(keys, content))
                .build();
    }

    private String randomHex(int bytes) {
        byte[] content = new byte[bytes];
        random.nextBytes(content);
        return Bytes.of(content).toHex();
    }

    /** Returns the address and the account with which the engine connects. */
    public RelayAddress address() {
        InetSocketAddress bound = (InetSocketAddress) server.localAddress();
        return new RelayAddress(config.host(), bound.getPort(), account, config.encrypted());
    }

    /** Returns the sequence number of the last transaction that was sent to the engine, or 0 if there is none. */
    public synchronized long lastSentSeq() {
        return current == null ? previousSentSeq : current.lastSentSeq();
    }

    /** Returns whether the binlog is being streamed to an engine. */
    synchronized boolean isStreaming() {
        return current != null;
    }

    private void accept(Channel channel) {
        channels.add(channel);
        ServerLoginConfig login = ServerLoginConfig.of(dialect.greetingVersion(), connectionIds.incrementAndGet());
        login = login.withDefaultMethod(dialect.authMethod())
                .withTls(tls)
                .withCapabilities(login.capabilities().without(Capability.DEPRECATE_EOF, Capability.SESSION_TRACK));
        ServerLogin.addTo(channel.pipeline(), login, new SingleAccountAuthenticator(), authWorker, random)
                .session()
                .whenComplete((attempt, failure) -> {
                    if (failure == null) {
                        PayloadDecoder decoder = channel.pipeline().get(PayloadDecoder.class);
                        decoder.setMaxPayloadBytes(MAX_COMMAND_BYTES);
                        channel.pipeline()
                                .addLast(new ReplicaConnection(
                                        dialect.newSession(),
                                        decoder.sequence(),
                                        attempt.capabilities(),
                                        this::startDump));
                    }
                });
    }

    private void startDump(ChannelHandlerContext ctx, EnginePosition from, Duration heartbeat) {
        BinlogDumpSession session =
                new BinlogDumpSession(history, progress, dialect, config, ctx.channel(), from, heartbeat);
        BinlogDumpSession previous;
        synchronized (this) {
            previous = current;
            current = session;
        }
        if (previous != null) {
            previous.close();
        }
        DaemonThreads.start("relay-" + address().port(), () -> run(session));
    }

    private void run(BinlogDumpSession session) {
        session.run();
        synchronized (this) {
            if (current == session) {
                previousSentSeq = session.lastSentSeq();
                current = null;
            }
        }
    }

    /** Accepts only the account of {@link #address}. */
    private final class SingleAccountAuthenticator implements Authenticator {
        @Override
        public CompletionStage<Optional<Credential>> credential(LoginAttempt attempt) {
            return CompletableFuture.completedFuture(
                    attempt.user().equals(account.user()) && attempt.encrypted() == config.encrypted()
                            ? Optional.of(new Credential.PlainPassword(account.password()))
                            : Optional.empty());
        }
    }

    /** Stops listening and closes all connections. */
    @Override
    public void close() {
        server.close().awaitUninterruptibly();
        channels.close().awaitUninterruptibly();
        BinlogDumpSession session;
        synchronized (this) {
            session = current;
        }
        if (session != null) {
            session.close();
        }
    }

    /**
     * Handles the connection of an authenticated engine, and answers its queries until it requests the binlog stream.
     * Event loop only.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
    private static final class ReplicaConnection extends ChannelInboundHandlerAdapter {
        private static final Logger log = LoggerFactory.getLogger(BinlogServer.class);
        private static final int COM_QUIT = 0x01;
        private static final int COM_QUERY = 0x03;
        private static final int COM_PING = 0x0e;
        private static final int COM_REGISTER_SLAVE = 0x15;

        private final ReplicaSession session;
        private final SequenceCounter sequence;
        private final Capabilities capabilities;
        private final DumpStarter starter;
        private boolean streaming;

        /** Starts the binlog stream for a dump request. */
        interface DumpStarter {
            void start(ChannelHandlerContext ctx, EnginePosition from, Duration heartbeat);
        }

        /**
         * Creates a handler.
         *
         * @param sequence the counter that is shared with the encoder
         * @param capabilities the capabilities of the connection
         */
        ReplicaConnection(
                ReplicaSession session, SequenceCounter sequence, Capabilities capabilities, DumpStarter starter) {
            this.session = session;
            this.sequence = sequence;
            this.capabilities = capabilities;
            this.starter = starter;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf payload = (ByteBuf) message;
            try {
                if (streaming) {
                    ctx.close(); // only COM_QUIT is expected now
                } else if (session.isDumpCommand(payload)) {
                    startDump(ctx, payload);
                } else {
                    handleCommand(ctx, payload);
                }
            } finally {
                ReferenceCountUtil.release(message);
            }
        }

        private void startDump(ChannelHandlerContext ctx, ByteBuf payload) {
            EnginePosition from;
            try {
                from = session.position(payload);
            } catch (IllegalArgumentException e) {
                ctx.writeAndFlush(
                        new ErrPacket(EngineErrors.BINLOG_READ_FAILED, "HY000", String.valueOf(e.getMessage())));
                return;
            }
            streaming = true;
            sequence.reset(); // a final COM_QUIT starts a new packet sequence
            ctx.pipeline().remove(PayloadEncoder.class);
            starter.start(ctx, from, session.heartbeat());
        }

        private void handleCommand(ChannelHandlerContext ctx, ByteBuf payload) {
            int command = payload.isReadable() ? payload.getUnsignedByte(payload.readerIndex()) : -1;
            switch (command) {
                case COM_QUIT -> ctx.close();
                case COM_QUERY -> {
                    int start = payload.readerIndex() + 1;
                    handleQuery(ctx, payload.toString(start, payload.writerIndex() - start, StandardCharsets.UTF_8));
                }
                case COM_PING, COM_REGISTER_SLAVE -> ctx.writeAndFlush(OkPacket.of(ServerStatus.AUTOCOMMIT));
                default ->
                    ctx.writeAndFlush(new ErrPacket(
                            EngineErrors.UNKNOWN_COMMAND, "08S01", "This is a binlog server: unknown command"));
            }
            sequence.reset();
        }

        private void handleQuery(ChannelHandlerContext ctx, String sql) {
            ReplicaSession.Reply reply = session.query(sql);
            if (reply instanceof ReplicaSession.Row row) {
                List<ColumnDefinition> columns =
                        row.columns().stream().map(ColumnDefinition::text).toList();
                TextRow values = TextRow.of(row.values().toArray(new String[0]));
                new TextResult(columns, List.of(values))
                        .payloads(capabilities, ServerStatus.AUTOCOMMIT)
                        .forEach(ctx::write);
                ctx.flush();
            } else if (reply instanceof ReplicaSession.Refused refused) {
                log.warn("the engine sent an unsupported query to the binlog server: {}", sql);
                ctx.writeAndFlush(new ErrPacket(refused.number(), "HY000", refused.message()));
            } else {
                ctx.writeAndFlush(OkPacket.of(ServerStatus.AUTOCOMMIT));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            log.debug("the engine's connection failed", cause);
            ctx.close();
        }
    }
}
