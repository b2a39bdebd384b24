package io.shareddb.log.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.EventLoops;
import io.shareddb.log.io.SilenceLimit;
import io.shareddb.log.io.WorkerPools;
import io.shareddb.log.tls.NodeTls;
import io.shareddb.log.tls.RefusalLog;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the nodes with mutual TLS on one event loop, which is also the log thread. Each connection starts with a
 * {@link Hello}.
 *
 * <p>Without TLS, any client that reaches the port is trusted. That mode is meant for tests and for nodes that are
 * reachable only from their own machine.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The close future of a channel reports its failures.
public final class NettyLogTransport implements LogTransport {
    private static final Logger log = LoggerFactory.getLogger(NettyLogTransport.class);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final int HIGH_WATER_BYTES = 8 << 20;
    private static final int MAX_TLS_HANDSHAKES = 256;

    /**
     * The identity and addresses that the transport uses.
     *
     * @param cluster the name of the cluster, 1 to 200 bytes of UTF-8, identical on all nodes
     * @param self the id of this node
     * @param bind the address to listen on; port 0 selects a free port, see {@link #address}
     * @param addresses returns the current address of a node, or empty if it is not known yet. It is called on the log
     *     thread before each connection attempt and must not block.
     * @param tls authenticates the nodes
     * @param dialer connects to the {@code addresses}, which may be unresolved
     */
    public record Settings(
            String cluster,
            NodeId self,
            InetSocketAddress bind,
            Function<NodeId, Optional<InetSocketAddress>> addresses,
            Optional<NodeTls> tls,
            Dialer dialer) {
        /** Creates settings with a new dialer. */
        public Settings(
                String cluster,
                NodeId self,
                InetSocketAddress bind,
                Function<NodeId, Optional<InetSocketAddress>> addresses,
                Optional<NodeTls> tls) {
            this(cluster, self, bind, addresses, tls, new Dialer());
        }
    }

    private final Settings settings;
    private final Optional<SharedPort> port;
    private final EventLoopGroup group;
    private final EventLoop loop;
    private final LoopThread thread;
    private final ThreadPoolExecutor handshakeExecutor;
    private final RefusalLog refusalLog = new RefusalLog(log, System::nanoTime);
    private final Map<NodeId, Peer> peers = new HashMap<>();
    private final Map<NodeId, Channel> inboundChannels = new HashMap<>();
    private final Inbound inbound = new Inbound();
    private final Outbound outbound = new Outbound();
    private volatile boolean closed;
    private @Nullable Channel server;
    private @Nullable Receiver receiver;

    /** Creates a transport that listens on a port of its own. */
    public NettyLogTransport(Settings settings) {
        this(settings, Optional.empty());
    }

    /**
     * Creates a transport that may share its port. Either all nodes of a cluster share their ports, or none does.
     *
     * @param port replaces {@link Settings#bind}; the caller keeps ownership
     */
    public NettyLogTransport(Settings settings, Optional<SharedPort> port) {
        this.port = port;
        this.settings = settings;
        this.group = EventLoops.start(1, "shareddb-log-" + settings.self());
        this.loop = group.next();
        this.thread = new LoopThread(loop);
        // TLS handshakes run on their own thread, so that unauthenticated clients cannot slow down the log thread.
        this.handshakeExecutor = WorkerPools.create(1, MAX_TLS_HANDSHAKES, "shareddb-tls-" + settings.self());
    }

    @Override
    public LogThread thread() {
        return thread;
    }

    @Override
    public void start(Receiver receiver) throws IOException {
        this.receiver = receiver;
        if (port.isPresent()) {
            port.get().deliverTo(this::adopt);
            return;
        }
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(group)
                .channel(EventLoops.serverChannel(group))
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        initInbound(channel);
                    }
                });
        ChannelFuture bound = bootstrap.bind(settings.bind()).awaitUninterruptibly();
        Throwable cause = bound.cause();
        if (cause != null) {
            throw new IOException(
                    "the Raft log cannot listen on " + settings.bind() + ": " + cause.getMessage(), cause);
        }
        server = bound.channel();
    }

    /** Returns the address on which this node listens. The transport must have been started. */
    public InetSocketAddress address() {
        if (port.isPresent()) {
            return port.get().address();
        }
        Channel bound = server;
        if (bound == null) {
            throw new IllegalStateException("the transport was not started");
        }
        return (InetSocketAddress) bound.localAddress();
    }

    /** Takes over a connection that the shared port has accepted. Runs on that port's event loop. */
    private void adopt(Channel channel) {
        ChannelHandover.move(channel, loop, () -> {
            if (!closed) {
                initInbound(channel);
                channel.config().setAutoRead(true);
            } else {
                channel.close();
            }
        });
    }

    private void initInbound(Channel channel) {
        SilenceLimit.LOG.applyTo(channel);
        settings.tls().ifPresent(tls -> addTls(channel, tls, tls.nettyServer()));
        FrameDecoder decoder = new FrameDecoder(Hello.MAX_BYTES);
        channel.pipeline()
                .addLast(decoder, new InboundHandler(settings.cluster(), self(), decoder, receiver(), inbound));
    }

    private void addTls(Channel channel, NodeTls tls, SslContext context) {
        SslHandler handler = new SslHandler(context.newEngine(channel.alloc()), handshakeExecutor);
        handler.setHandshakeTimeout(Hello.TIMEOUT_SECONDS, TimeUnit.SECONDS);
        channel.pipeline().addLast(tls.track(channel, handler));
    }

    /** Logs the failure of a connection. {@code peer} describes the presumed remote node. */
    private void logFailure(Channel channel, String peer, Throwable failure) {
        Throwable cause =
                failure instanceof DecoderException && failure.getCause() != null ? failure.getCause() : failure;
        Optional<String> explanation = settings.tls().flatMap(tls -> tls.explain(cause));
        if (explanation.isEmpty() && cause instanceof IOException) {
            log.debug("{}: connection with {} at {} broke", self(), peer, channel.remoteAddress(), cause);
            return;
        }
        String text = explanation.orElseGet(cause::toString);
        // The address is unavailable if the peer disconnected very quickly.
        String host = channel.remoteAddress() instanceof InetSocketAddress address ? address.getHostString() : "";
        refusalLog.warn(self().value(), host, peer + " at " + channel.remoteAddress(), text);
    }

    private void dial(Peer peer) {
        Optional<InetSocketAddress> address = settings.addresses().apply(peer.id());
        if (address.isEmpty()) {
            peer.onDisconnected(Peer.Cause.OTHER);
            return;
        }
        ChannelInitializer<Channel> initializer = new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                if (closed) { // The lookup has outlasted the transport.
                    channel.close();
                } else {
                    initOutbound(channel, peer);
                }
            }
        };
        Future<Channel> attempt = settings.dialer().connect(loop, address.get(), CONNECT_TIMEOUT, initializer);
        attempt.addListener(_ -> {
            if (attempt.isSuccess()) {
                attempt.getNow().closeFuture().addListener(_ -> peer.onDisconnected(Peer.Cause.OTHER));
            } else {
                peer.onDisconnected(Peer.Cause.of(attempt.cause()));
            }
        });
    }

    private void initOutbound(Channel channel, Peer peer) {
        channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(64 << 10, HIGH_WATER_BYTES));
        SilenceLimit.LOG.applyTo(channel);
        if (port.isPresent()) {
            channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelActive(ChannelHandlerContext context) {
                    context.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {SharedPort.LOG_MARKER}));
                    context.fireChannelActive().pipeline().remove(this);
                }
            });
        }
        settings.tls().ifPresent(tls -> addTls(channel, tls, tls.nettyClient()));
        OutboundHandler handler = new OutboundHandler(
                new Hello(settings.cluster(), self(), peer.id()),
                peer::onConnected,
                cause -> logFailure(channel, "node " + peer.id(), cause));
        channel.pipeline().addLast(new FrameDecoder(Hello.MAX_BYTES), handler);
    }

    @Override
    public ByteBuf allocateFrame(int expectedBytes) {
        return PooledByteBufAllocator.DEFAULT
                .directBuffer(FrameDecoder.LENGTH_BYTES + expectedBytes)
                .writeInt(0);
    }

    @Override
    public void send(NodeId to, ByteBuf frame) {
        if (closed) {
            frame.release();
            return;
        }
        frame.setInt(frame.readerIndex(), frame.readableBytes() - FrameDecoder.LENGTH_BYTES);
        peers.computeIfAbsent(to, this::newPeer).send(frame);
    }

    private Peer newPeer(NodeId id) {
        return new Peer(outbound, self(), id, () -> receiver().onRefused(id));
    }

    @Override
    public void flush() {
        for (Peer peer : peers.values()) {
            peer.flush();
        }
    }

    @Override
    public boolean isConnected(NodeId peer) {
        return inboundChannels.containsKey(peer);
    }

    @Override
    public void disconnect() {
        closed = true;
        port.ifPresent(shared -> shared.deliverTo(null));
        Channel bound = server;
        if (bound != null) {
            bound.close();
        }
        peers.values().forEach(Peer::close);
        for (Channel channel : Map.copyOf(inboundChannels).values()) {
            channel.close();
        }
    }

    @Override
    public void close() {
        if (loop.inEventLoop()) {
            disconnect();
        } else if (!loop.isShuttingDown()) {
            loop.submit(this::disconnect).awaitUninterruptibly(2, TimeUnit.SECONDS);
        }
        handshakeExecutor.shutdown();
        var termination = group.shutdownGracefully(0, 2, TimeUnit.SECONDS);
        if (!loop.inEventLoop()) {
            termination.awaitUninterruptibly(3, TimeUnit.SECONDS);
        }
    }

    private Receiver receiver() {
        Receiver started = receiver;
        if (started == null) {
            throw new IllegalStateException("the transport was not started");
        }
        return started;
    }

    /**
     * Returns the event loop that is the log thread. A component that exchanges data with the log on every commit can
     * run on this loop to save two thread switches. Handlers must return quickly, because they delay elections. The
     * loop stops on {@link #close}.
     */
    public EventLoop loop() {
        return loop;
    }

    private NodeId self() {
        return settings.self();
    }

    /** Tracks the connections that peers have opened. */
    private final class Inbound implements InboundHandler.Events {
        /** Closes the peer's previous connection, which the peer no longer uses. */
        @Override
        public void onOpened(NodeId peer, Channel channel) {
            port.ifPresent(shared -> shared.markAuthenticated(channel));
            Channel previous = inboundChannels.put(peer, channel);
            if (previous != null) {
                previous.close();
            }
            channel.closeFuture().addListener(future -> inboundChannels.remove(peer, channel));
            Peer outgoing = peers.get(peer);
            if (outgoing != null) {
                outgoing.onInboundConnection();
            }
        }

        @Override
        public void onFailure(Channel channel, String peer, Throwable cause) {
            logFailure(channel, peer, cause);
            if (cause instanceof IOException) {
                peers.values().stream()
                        .filter(outgoing -> channel.equals(inboundChannels.get(outgoing.id())))
                        .forEach(Peer::onInboundConnectionBroken);
            }
        }
    }

    /** Opens the connections to peers. */
    private final class Outbound implements Peer.Connector {
        @Override
        public void connect(Peer peer) {
            dial(peer);
        }

        @Override
        public void schedule(Runnable task, int delayMillis) {
            loop.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        }

        @Override
        public boolean isClosed() {
            return closed;
        }
    }

    /** The event loop as the log's thread. */
    private record LoopThread(EventLoop loop) implements LogThread {
        @Override
        public void execute(Runnable task) {
            loop.execute(task);
        }

        @Override
        public void schedule(Runnable task, Duration delay) {
            loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public boolean isCurrent() {
            return loop.inEventLoop();
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }
    }
}
