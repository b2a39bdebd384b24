package io.shareddb.log.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.NetUtil;
import io.shareddb.log.io.EventLoops;
import io.shareddb.log.io.SilenceLimit;
import io.shareddb.log.tls.NodeTls;
import io.shareddb.log.tls.PendingConnections;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One TCP port for the log and for a second server, so that nodes need only one port between them. Thread-safe.
 *
 * <p>The first byte of a connection selects its destination. {@link #LOG_MARKER} cannot start a TLS record or an HTTP
 * request. A connection that starts with this marker moves to the log's event loop, so sharing the port adds no latency
 * to the log. A tunnel has a marker of its own. All other connections are copied to the second server,
 * after a header that names the peer, and that server terminates their TLS.
 *
 * @see <a href="https://www.haproxy.org/download/2.8/doc/proxy-protocol.txt">The PROXY protocol, version 1</a>
 */
// A failed operation closes its channel, which also closes the paired channel.
@SuppressWarnings("FutureReturnValueIgnored")
public final class SharedPort implements AutoCloseable {
    static final byte LOG_MARKER = 0;

    /** The limit for connections that are not authenticated yet. Each one can hold a read buffer. */
    public static final int MAX_PENDING = 128;

    private static final int FIRST_BYTE_TIMEOUT_SECONDS = 5;

    private final EventLoopGroup group;
    private final InetSocketAddress secondServer;
    private final PendingConnections pending;
    private final Channel server;
    private final Map<String, Consumer<Channel>> services = new ConcurrentHashMap<>();
    private volatile @Nullable Consumer<Channel> logReceiver;
    private volatile Consumer<Channel> tunnelReceiver = Channel::close;

    /**
     * Starts to listen. Connections for the log are closed until a {@link NettyLogTransport} has started on this port.
     *
     * @param bind the address to listen on; port 0 selects a free port
     * @param secondServer the address of the second server, which must expect the PROXY protocol
     * @param pending gets every new connection; the second server must remove those that it has authenticated
     * @throws IOException if the address cannot be bound
     */
    public SharedPort(InetSocketAddress bind, InetSocketAddress secondServer, PendingConnections pending)
            throws IOException {
        this.secondServer = secondServer;
        this.pending = pending;
        this.group = EventLoops.start(1, "shareddb-port-" + bind.getPort());
        ChannelFuture bound = new ServerBootstrap()
                .group(group)
                .channel(EventLoops.serverChannel(group))
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (channel.remoteAddress() instanceof InetSocketAddress peer) {
                            pending.add(peer, channel::isOpen, channel::close);
                        }
                        ReadSizeLimiter readSize = new ReadSizeLimiter();
                        channel.config().setRecvByteBufAllocator(readSize);
                        channel.pipeline().addLast(new FirstByteHandler(readSize));
                    }
                })
                .bind(bind)
                .awaitUninterruptibly();
        Throwable cause = bound.cause();
        if (cause != null) {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            throw new IOException(
                    "cannot listen on " + bind.getHostString() + ":" + bind.getPort() + ": " + cause.getMessage(),
                    cause);
        }
        this.server = bound.channel();
    }

    /** Returns the bound address. */
    public InetSocketAddress address() {
        return (InetSocketAddress) server.localAddress();
    }

    /**
     * Sets the receiver of the log's connections, which arrive on this port's event loop. If the receiver is null,
     * such connections are closed.
     */
    void deliverTo(@Nullable Consumer<Channel> receiver) {
        logReceiver = receiver;
    }

    /** Passes the tunnels to {@code service} to {@code receiver}. All services must use the same {@code tls}. */
    void serveTunnel(Optional<NodeTls> tls, String service, Consumer<Channel> receiver) {
        services.put(Tunnel.key(service), channel -> {
            markAuthenticated(channel);
            receiver.accept(channel);
        });
        tunnelReceiver = channel -> Tunnel.accept(channel, tls, services);
    }

    /** Returns the only event loop of this port. */
    EventLoop loop() {
        return group.next();
    }

    /** Exempts a connection from the limit on pending connections. */
    void markAuthenticated(Channel channel) {
        if (channel.remoteAddress() instanceof InetSocketAddress peer) {
            pending.remove(peer);
        }
    }

    private void moveToLog(Channel channel) {
        Consumer<Channel> receiver = logReceiver;
        if (receiver == null) {
            channel.close();
        } else {
            receiver.accept(channel);
        }
    }

    private void forwardToSecondServer(Channel peer, int firstByte) {
        SilenceLimit.LONG_WORK.applyTo(peer); // The response may be a snapshot.
        String header = proxyHeader(peer) + (char) firstByte;
        ChannelFuture connecting = new Bootstrap()
                .group(peer.eventLoop())
                .channel(EventLoops.clientChannel(group))
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new Pipe(peer))
                .connect(secondServer);
        Channel target = connecting.channel();
        peer.pipeline().addLast(new Pipe(target));
        connecting.addListener(connected -> {
            if (connected.isSuccess() && peer.isActive()) {
                target.writeAndFlush(Unpooled.copiedBuffer(header, StandardCharsets.ISO_8859_1));
                peer.config().setAutoRead(true);
            } else {
                target.close();
                peer.close();
            }
        });
    }

    private static String proxyHeader(Channel peer) {
        InetSocketAddress from = (InetSocketAddress) peer.remoteAddress();
        InetSocketAddress to = (InetSocketAddress) peer.localAddress();
        return String.format(
                Locale.ROOT,
                "PROXY %s %s %s %d %d\r\n",
                from.getAddress() instanceof Inet6Address ? "TCP6" : "TCP4",
                NetUtil.toAddressString(from.getAddress()),
                NetUtil.toAddressString(to.getAddress()),
                from.getPort(),
                to.getPort());
    }

    /** Stops listening, and closes the connections to the second server. */
    @Override
    public void close() {
        server.close().awaitUninterruptibly();
        group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
    }

    /**
     * Limits reads to one byte until {@link #widen} is called. A second allocator could not lift the limit, because a
     * channel keeps the handle of the allocator with which it first read.
     */
    private static final class ReadSizeLimiter extends DefaultMaxMessagesRecvByteBufAllocator {
        private static final int BUFFER_BYTES = 64 << 10;
        private static final int BUFFERS_PER_READ = 16;

        private volatile int bytes = 1;

        void widen() {
            bytes = BUFFER_BYTES;
            maxMessagesPerRead(BUFFERS_PER_READ);
        }

        @Override
        public ExtendedHandle newHandle() {
            return new MaxMessageHandle() {
                @Override
                public int guess() {
                    return bytes;
                }
            };
        }
    }

    /** Reads exactly one byte, and then passes the connection on. Event loop only. */
    private final class FirstByteHandler extends SimpleChannelInboundHandler<ByteBuf> {
        private final ReadSizeLimiter readSize;
        private @Nullable ScheduledFuture<?> timeout;
        private int firstByte = -1;

        FirstByteHandler(ReadSizeLimiter readSize) {
            this.readSize = readSize;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            timeout = context.executor().schedule(() -> context.close(), FIRST_BYTE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            context.read();
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf octet) {
            firstByte = octet.readUnsignedByte();
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            if (firstByte < 0) {
                context.read();
                return;
            }
            Objects.requireNonNull(timeout).cancel(false);
            Channel channel = context.channel();
            readSize.widen();
            channel.pipeline().remove(this);
            if (firstByte == LOG_MARKER) {
                moveToLog(channel);
            } else if (firstByte == Tunnel.MARKER) {
                tunnelReceiver.accept(channel);
            } else {
                forwardToSecondServer(channel, firstByte);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
