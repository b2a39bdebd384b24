package io.shareddb.engine.mysql.relay;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.flavor.RelayDialect;
import io.shareddb.log.archive.TransactionArchive;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.protocol.auth.AuthWorker;
import io.shareddb.protocol.auth.Credential;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.handshake.Authenticator;
import io.shareddb.protocol.handshake.LoginAttempt;
import io.shareddb.protocol.handshake.ServerLogin;
import io.shareddb.protocol.handshake.ServerLoginConfig;
import io.shareddb.protocol.transport.EventLoops;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.PayloadDecoder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A binlog server from which a follower's engine replicates as it would from a source of its own flavor. It serves a
 * single engine, and closes the previous connection when that engine reconnects. Thread-safe.
 */
public final class BinlogServer implements AutoCloseable {
    private static final int SECRET_BYTES = 16;
    private static final int MAX_COMMAND_BYTES = 1 << 20;

    private final RelayConfig config;
    private final RelayDialect dialect;
    private final TransactionArchive archive;
    private final ReplicaProgress progress;
    private final SecureRandom random;
    private final Credentials account;
    private final AuthWorker authWorker = new AuthWorker(Runnable::run); // only methods without a key are used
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
            TransactionArchive archive,
            ReplicaProgress progress,
            EventLoopGroup group,
            SecureRandom random)
            throws IOException {
        this.config = config;
        this.dialect = flavor.relay();
        this.archive = archive;
        this.progress = progress;
        this.random = random;
        this.account = new Credentials("relay-" + randomHex(4), randomHex(SECRET_BYTES));
        var bind = new ServerBootstrap()
                .group(group)
                .channel(EventLoops.serverChannel(group))
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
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

    private String randomHex(int bytes) {
        byte[] content = new byte[bytes];
        random.nextBytes(content);
        return Bytes.of(content).toHex();
    }

    /** Returns the address and the account with which the engine connects. */
    public RelayAddress address() {
        InetSocketAddress bound = (InetSocketAddress) server.localAddress();
        return new RelayAddress(config.host(), bound.getPort(), account);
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
                new BinlogDumpSession(archive, progress, dialect, config, ctx.channel(), from, heartbeat);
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
                    attempt.user().equals(account.user())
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
}
