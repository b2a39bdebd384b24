package io.shareddb.log.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.shareddb.log.io.Sha256;
import io.shareddb.log.io.SilenceLimit;
import io.shareddb.log.tls.NodeTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens and accepts connections to a named service on a node's {@link SharedPort}. Stateless.
 *
 * <pre>
 * client: int&lt;1&gt; 0x01, then mutual TLS if the cluster uses it
 * client: string&lt;64&gt; the SHA-256 of the service's name, in hexadecimal
 * server: int&lt;1&gt; 0x01, or the end of the connection if it lacks the service
 * </pre>
 *
 * <p>The service's own protocol follows, in which the client must speak first. Both sides receive a channel whose
 * automatic reading is off, and which has the limit {@link SilenceLimit#SESSION}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed operation closes the channel.
final class Tunnel {
    static final byte MARKER = 1;
    private static final int KEY_BYTES = 64;
    private static final int TIMEOUT_SECONDS = 10;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    private Tunnel() {}

    /** Returns the form in which the name of a service is sent. */
    static String key(String service) {
        return Sha256.hex(service);
    }

    /** Connects to a service. Does not block. Cancelling the result ends the attempt. */
    static Future<Channel> open(
            Dialer dialer, EventLoop loop, InetSocketAddress peer, Optional<NodeTls> tls, String service) {
        Promise<Channel> opened = loop.newPromise();
        Preamble preamble = new Preamble(1, (channel, accepted) -> opened.trySuccess(channel));
        Future<Channel> connecting = dialer.connect(loop, peer, CONNECT_TIMEOUT, preamble);
        opened.addListener(done -> {
            if (!done.isSuccess() && !connecting.cancel(false) && connecting.isSuccess()) {
                connecting.getNow().close();
            }
        });
        connecting.addListener(connected -> {
            if (!connected.isSuccess()) {
                opened.tryFailure(connected.cause());
                return;
            }
            Channel remote = connecting.getNow();
            String name = NetUtil.toSocketAddressString(peer.getHostString(), peer.getPort());
            remote.closeFuture()
                    .addListener(closed -> opened.tryFailure(new IOException(name + " does not serve " + service)));
            SilenceLimit.SESSION.applyTo(remote);
            remote.writeAndFlush(marker());
            tls.map(keys -> keys.track(remote, keys.nettyClient().newHandler(remote.alloc())))
                    .ifPresent(handler -> remote.pipeline().addFirst(handler));
            remote.writeAndFlush(Unpooled.copiedBuffer(key(service), StandardCharsets.US_ASCII));
        });
        return opened;
    }

    /**
     * Serves a connection whose marker has been read.
     *
     * @param services the receivers of authenticated channels, by {@link #key}
     */
    static void accept(Channel peer, Optional<NodeTls> tls, Map<String, Consumer<Channel>> services) {
        SilenceLimit.SESSION.applyTo(peer);
        tls.map(keys -> keys.track(peer, keys.nettyServer().newHandler(peer.alloc())))
                .ifPresent(handler -> peer.pipeline().addLast(handler));
        peer.pipeline().addLast(new Preamble(KEY_BYTES, (channel, key) -> {
            Consumer<Channel> service = services.get(key);
            if (service == null) {
                channel.close();
            } else {
                channel.writeAndFlush(marker());
                service.accept(channel);
            }
        }));
        peer.config().setAutoRead(true);
    }

    private static ByteBuf marker() {
        return Unpooled.wrappedBuffer(new byte[] {MARKER});
    }

    /** Reads a fixed number of bytes within the timeout, and then leaves the pipeline. Event loop only. */
    private static final class Preamble extends SimpleChannelInboundHandler<ByteBuf> {
        private final int length;
        private final BiConsumer<Channel, String> receiver;
        private final StringBuilder received = new StringBuilder();
        private @Nullable Future<?> timeout;

        Preamble(int length, BiConsumer<Channel, String> receiver) {
            this.length = length;
            this.receiver = receiver;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            timeout = context.executor().schedule(() -> context.close(), TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            Objects.requireNonNull(timeout).cancel(false);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            received.append(bytes.toString(StandardCharsets.ISO_8859_1));
            if (received.length() > length) {
                context.close();
            } else if (received.length() == length) {
                context.channel().config().setAutoRead(false);
                context.pipeline().remove(this);
                receiver.accept(context.channel(), received.toString());
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
