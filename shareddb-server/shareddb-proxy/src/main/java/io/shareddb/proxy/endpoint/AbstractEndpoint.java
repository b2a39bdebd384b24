package io.shareddb.proxy.endpoint;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.shareddb.log.io.EventLoops;
import io.shareddb.log.tls.PendingConnections;
import io.shareddb.log.transport.ChannelHandover;
import io.shareddb.log.transport.Multiplexer;
import io.shareddb.log.transport.WindowBudget;
import io.shareddb.proxy.ClientEndpoint;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.endpoint.ManagedSession.WorkState;
import io.shareddb.proxy.stats.ProxyMetrics;
import io.shareddb.proxy.stats.SessionActivity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entrances of a proxy and the event loops of its sessions. Clients and the management API have a port each, and
 * other nodes use tunnels. Thread-safe.
 *
 * @param <T> the type of the session table
 */
public abstract class AbstractEndpoint<T extends SessionTable<?>> implements ClientEndpoint {
    private static final Logger log = LoggerFactory.getLogger(AbstractEndpoint.class);
    // The kernel's socket buffer, or the window of a stream, absorbs larger bursts.
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(8 << 10, 32 << 10);
    private static final int BACKLOG = 1024;
    private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(3);

    protected final AtomicReference<ProxyConfig> currentConfig;
    protected final T sessions;
    private final ProxyConfig initial;
    private final ProxyMetrics metrics;
    private final EventLoopGroup loops;
    private final Queue<EventLoop> tunnelLoops = new ArrayDeque<>(); // guarded by itself
    private final WindowBudget windows = new WindowBudget(Runtime.getRuntime().maxMemory() / 32);
    private volatile @Nullable Channel listener; // written under this
    private @Nullable InetSocketAddress apiAddress; // guarded by this
    private volatile boolean closed; // written under this

    /** The state that an endpoint shares with its sessions. */
    public record State<T>(AtomicReference<ProxyConfig> config, ProxyMetrics metrics, T sessions) {
        /** Creates the state of a proxy whose sessions can be pinned for the reasons in {@code pinLabels}. */
        public static <T> State<T> create(
                ProxyConfig initial, List<String> pinLabels, BiFunction<SecureRandom, Admission, T> newTable) {
            AtomicReference<ProxyConfig> config = new AtomicReference<>(initial);
            ProxyMetrics metrics = new ProxyMetrics(pinLabels);
            return new State<>(
                    config, metrics, newTable.apply(new SecureRandom(), new Admission(config::get, metrics)));
        }
    }

    /** Starts the event loops. The port stays closed until {@link #listen}. */
    protected AbstractEndpoint(State<T> state) {
        this.currentConfig = state.config();
        this.sessions = state.sessions();
        this.metrics = state.metrics();
        this.initial = Objects.requireNonNull(currentConfig.get());
        this.loops = EventLoops.start(initial.eventLoops(), "proxy");
        loops.forEach(loop -> tunnelLoops.add((EventLoop) loop));
    }

    /** Starts a session for a new connection or stream. Runs on the channel's event loop. */
    protected abstract void accept(Channel channel, Origin origin);

    protected final EventLoopGroup loops() {
        return loops;
    }

    @Override
    public synchronized void listen() throws IOException {
        if (listener == null && !closed) {
            var pending = new PendingConnections(initial.limits().maxUnauthenticated());
            Consumer<Channel> acceptor = channel -> accept(channel, Origin.CLIENT);
            Channel bound = bind(
                    initial.host(),
                    initial.port(),
                    channel ->
                            ProxyProtocol.accept(channel, sessions.admission().config(), pending, acceptor));
            listener = bound;
            log.info(
                    "listening for clients: address={} maxConnections={} sockets={}",
                    bound.localAddress(),
                    initial.limits().maxConnections(),
                    EventLoops.transportName(loops));
        }
    }

    /**
     * Returns the port on 127.0.0.1 for the management API, which the first call opens. The separate port identifies
     * the API's connections before their login, when the client port may have no slot left.
     */
    public synchronized InetSocketAddress apiAddress() {
        try {
            if (apiAddress == null) {
                apiAddress = (InetSocketAddress)
                        bind("127.0.0.1", 0, this::acceptApi).localAddress();
            }
            return apiAddress;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Accepts a connection of the management API. Like the client port, it serves nothing during startup. */
    protected void acceptApi(Channel channel) {
        acceptIfListening(channel, Origin.API);
    }

    private Channel bind(String host, int port, Consumer<Channel> acceptor) throws IOException {
        var bound = new ServerBootstrap()
                .group(loops)
                .channel(EventLoops.serverChannel(loops))
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        acceptor.accept(channel);
                    }
                })
                .bind(new InetSocketAddress(host, port))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen for clients on " + host + ":" + port + ": "
                            + bound.cause().getMessage(),
                    bound.cause());
        }
        return bound.channel();
    }

    /**
     * Moves a tunnel to the proxy's event loops, so that sessions cannot delay the cluster port. Its streams are
     * refused while the client port is closed.
     */
    @Override
    public void acceptTunnel(Channel tunnel) {
        Consumer<Channel> whileOpen = stream -> {
            stream.config().setWriteBufferWaterMark(WATER_MARK);
            acceptIfListening(stream, Origin.PEER);
        };
        ChannelHandover.move(tunnel, nextTunnelLoop(), () -> Multiplexer.serve(tunnel, windows, whileOpen));
    }

    /** Takes turns apart from the clients, because one tunnel carries the work of many of them. */
    private EventLoop nextTunnelLoop() {
        synchronized (tunnelLoops) {
            tunnelLoops.add(tunnelLoops.element());
            return tunnelLoops.remove();
        }
    }

    private void acceptIfListening(Channel channel, Origin origin) {
        if (listener == null || closed) {
            var _ = channel.close();
        } else {
            accept(channel, origin);
        }
    }

    @Override
    public void reconfigure(ProxyConfig other) {
        currentConfig.updateAndGet(previous -> previous.toBuilder()
                .limits(other.limits())
                .timeouts(other.timeouts())
                .consistency(other.consistency())
                .build());
    }

    @Override
    public int clientCount() {
        return sessions.clientCount();
    }

    @Override
    public final ProxyMetrics metrics() {
        return metrics;
    }

    @Override
    public synchronized int port() {
        Channel bound = listener;
        return initial.port() != 0 || bound == null
                ? initial.port()
                : ((InetSocketAddress) bound.localAddress()).getPort();
    }

    @Override
    public int pollWriterCount() {
        return metrics.writers().countAndReset();
    }

    @Override
    public int pollLostStatementCount() {
        return (int) metrics.engineConnectionLosses.sumThenReset();
    }

    @Override
    public CompletionStage<List<Work>> unfinishedWork() {
        // Each session answers on its event loop, so any command that starts later sees the current role.
        return sessions.collect(session -> Optional.of(session.workState())
                .filter(state -> state != WorkState.NONE)
                .map(state -> session.activity()
                        .map(activity -> describe(activity, state == WorkState.HOLDS_LOCK))
                        .orElse(new Work("a session has had unfinished work", Duration.ZERO, Work.Kind.STATEMENT))));
    }

    @Override
    public CompletionStage<List<Work>> unfinishedReads() {
        return sessions.collect(session -> session.activity()
                .filter(SessionActivity::local)
                .filter(activity -> activity.phase() != SessionActivity.Phase.IDLE || activity.transactionMillis() >= 0)
                .map(activity -> describe(activity, false))
                .map(work -> work.kind() == Work.Kind.STATEMENT && !session.isExecutingLongerThan(0)
                        ? new Work(work.description(), work.age(), Work.Kind.CURSOR)
                        : work));
    }

    /** A forwarded session has another id on the client's node, so only its address identifies it. */
    private static Work describe(SessionActivity session, boolean holdsLock) {
        String name = (session.peer() ? "a session" : "session " + session.id()) + " of " + session.user() + " from "
                + session.client();
        if (session.transactionMillis() >= 0) {
            return new Work(
                    name + " has had an open transaction",
                    Duration.ofMillis(session.transactionMillis()),
                    Work.Kind.TRANSACTION);
        }
        String work = holdsLock ? " has been idle with a lock" : " has been running a statement";
        return new Work(
                name + work, Duration.ofMillis(session.millis()), holdsLock ? Work.Kind.LOCK : Work.Kind.STATEMENT);
    }

    @Override
    public CompletionStage<Void> admitStatements(boolean nested) {
        sessions.forEach(session -> session.admitStatement(false));
        return nested ? NestedTransactions.admit(sessions) : CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> dismiss(Duration wait) {
        var _ = Optional.ofNullable(listener).map(Channel::close);
        return sessions.dismissal().start(wait, sessions, loops.next());
    }

    /** Stops listening, gives the sessions three seconds to finish their commands, and closes all connections. */
    @Override
    public void close() {
        stopListening().ifPresent(serverChannel -> serverChannel.close().awaitUninterruptibly());
        sessions.forEach(ManagedSession::shutDown);
        awaitSessions();
        loops.shutdownGracefully(50, Duration.ofSeconds(5).toMillis(), TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(Duration.ofSeconds(6).toMillis());
    }

    private synchronized Optional<Channel> stopListening() {
        closed = true;
        return Optional.ofNullable(listener);
    }

    private void awaitSessions() {
        CountDownLatch sleepLatch = new CountDownLatch(1);
        long deadlineNanos = System.nanoTime() + SHUTDOWN_GRACE.toNanos();
        try {
            while (!sessions.all().isEmpty() && System.nanoTime() - deadlineNanos < 0) {
                var _ = sleepLatch.await(10, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
