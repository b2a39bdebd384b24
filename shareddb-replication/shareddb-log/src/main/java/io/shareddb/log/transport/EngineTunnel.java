package io.shareddb.log.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.shareddb.log.tls.NodeTls;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Connects a local program to the engine of another node, through that node's {@link SharedPort}. Stateless.
 *
 * <pre>int&lt;1&gt; 0x01 | mutual TLS, which carries the bytes of the engine's protocol</pre>
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed operation closes both channels.
public final class EngineTunnel {
    static final byte MARKER = 1;

    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

    /** A tunnel ends after this time without a byte from the engine, because the network may be partitioned. */
    private static final int READ_TIMEOUT_SECONDS = 60;

    private EngineTunnel() {}

    /** Creates the Unix domain socket {@code socket}, and forwards its connections until the result is closed. */
    public static Closeable listen(Path socket, InetSocketAddress peer, NodeTls tls) throws IOException {
        Files.deleteIfExists(socket);
        EventLoopGroup loop = LogEventLoop.newGroup("shareddb-tunnel");
        Closeable closer = () -> loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        ChannelInitializer<Channel> forwarder = new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel local) {
                forward(local, peer, tls);
            }
        };
        Throwable failure = DomainSockets.bind(loop, socket, forwarder)
                .awaitUninterruptibly()
                .cause();
        if (failure != null) {
            closer.close();
            throw new IOException("cannot listen on " + socket + ": " + failure.getMessage(), failure);
        }
        return closer;
    }

    private static void forward(Channel local, InetSocketAddress peer, NodeTls tls) {
        ChannelFuture connecting = new Bootstrap()
                .group(local.eventLoop())
                .channel(LogEventLoop.clientChannel())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .handler(new Pipe(local))
                .connect(peer);
        Channel remote = connecting.channel();
        connecting.addListener(connected -> {
            if (!connected.isSuccess()) {
                local.close();
                return;
            }
            remote.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {MARKER}));
            remote.pipeline()
                    .addFirst(
                            tls.nettyClient().newHandler(remote.alloc()), new ReadTimeoutHandler(READ_TIMEOUT_SECONDS));
            local.pipeline().addLast(new Pipe(remote));
            local.config().setAutoRead(true);
        });
    }

    /** Serves a connection whose marker has been read. The engine sees the connection only after the handshake. */
    static void accept(Channel peer, NodeTls tls, Path target, Runnable onAuthenticated) {
        SslHandler ssl = tls.nettyServer().newHandler(peer.alloc());
        peer.pipeline().addLast(ssl, new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                context.close();
            }
        });
        ssl.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess()) {
                onAuthenticated.run();
                connectToEngine(peer, target);
            }
        });
        peer.config().setAutoRead(true);
    }

    private static void connectToEngine(Channel peer, Path target) {
        ChannelFuture connecting = DomainSockets.connect(peer.eventLoop(), target, new Pipe(peer));
        // Bytes can arrive together with the end of the handshake, and must wait for the connection.
        peer.config().setAutoRead(false);
        peer.pipeline().addLast(new FlowControlHandler(), new Pipe(connecting.channel()));
        connecting.addListener(connected -> {
            if (connected.isSuccess()) {
                peer.config().setAutoRead(true);
            } else {
                peer.close();
            }
        });
    }
}
