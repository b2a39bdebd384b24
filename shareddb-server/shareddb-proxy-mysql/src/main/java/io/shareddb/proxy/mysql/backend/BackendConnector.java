package io.shareddb.proxy.mysql.backend;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.shareddb.log.io.SocketConnector;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.handshake.ClientLogin;
import io.shareddb.protocol.handshake.ClientLoginConfig;
import io.shareddb.protocol.handshake.ClientSession;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.PayloadDecoder;
import io.shareddb.protocol.wire.PayloadEncoder;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Opens connections to engines and to other proxies. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel; channelInactive handles it.
public final class BackendConnector {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    /** Opens the connections to an engine. */
    @FunctionalInterface
    public interface Dialer {
        /** Connects to a Unix socket or a TCP port. */
        Dialer SOCKETS = (loop, address, listener) ->
                SocketConnector.connectToFirst(loop, List.of(address), CONNECT_TIMEOUT, listener);

        /** Starts to connect, and reports the result to {@code listener} on {@code loop}. */
        void dial(EventLoop loop, SocketAddress address, SocketConnector.Listener listener);
    }

    private BackendConnector() {}

    /**
     * Connects to an engine and logs in on {@code loop}, where the result also completes.
     *
     * @param header the bytes to send first; empty for none
     * @return the backend; fails with {@link io.shareddb.protocol.packet.SqlException} if the server rejects the login,
     *     and otherwise with the underlying cause
     */
    public static CompletionStage<Backend> connect(
            Dialer dialer,
            EventLoop loop,
            SocketAddress address,
            Bytes header,
            ClientLoginConfig login,
            Backend.Route route) {
        CompletableFuture<Backend> result = new CompletableFuture<>();
        dialer.dial(loop, address, logIn(header, login, route, Backend.Owner.NONE, result));
        return result;
    }

    /** Logs in to another node's proxy once {@code stream} has opened. The result fails as for an engine. */
    public static CompletionStage<Backend> connect(
            Future<Channel> stream, ClientLoginConfig login, Backend.Route route, Backend.Owner owner) {
        CompletableFuture<Backend> result = new CompletableFuture<>();
        logIn(Bytes.EMPTY, login, route, owner, result).observe(stream);
        return result;
    }

    private static SocketConnector.Listener logIn(
            Bytes header,
            ClientLoginConfig login,
            Backend.Route route,
            Backend.Owner owner,
            CompletableFuture<Backend> result) {
        return new SocketConnector.Listener() {
            @Override
            public void onConnected(Channel channel) {
                if (!header.isEmpty()) {
                    channel.pipeline().addLast(new HeaderWriter(header));
                }
                ClientLogin.addTo(channel.pipeline(), login).session().whenComplete((handshake, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(failure);
                        return;
                    }
                    onLoggedIn(channel, login, route, owner, handshake, result);
                });
            }

            @Override
            public void onConnectFailed(Throwable failure) {
                result.completeExceptionally(failure);
            }
        };
    }

    /** Sends the header as soon as the channel is active, and then removes itself from the pipeline. */
    private static final class HeaderWriter extends ChannelInboundHandlerAdapter {
        private final Bytes header;

        HeaderWriter(Bytes header) {
            this.header = header;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            ctx.writeAndFlush(header.toByteBuf());
            ctx.fireChannelActive();
            ctx.pipeline().remove(this);
        }
    }

    private static void onLoggedIn(
            Channel channel,
            ClientLoginConfig login,
            Backend.Route route,
            Backend.Owner owner,
            ClientSession handshake,
            CompletableFuture<Backend> result) {
        long missing = login.capabilities().bits() & ~handshake.capabilities().bits();
        if (missing != 0) {
            result.completeExceptionally(
                    new IOException("the server lacks the capabilities " + new Capabilities(missing).flags()
                            + ", which the client was offered; do all nodes run the same version of the engine?"));
            channel.close();
            return;
        }
        ChannelPipeline pipeline = channel.pipeline();
        Backend backend = new Backend(route, channel, handshake, owner);
        pipeline.addLast(backend);
        pipeline.remove(PayloadEncoder.class);
        pipeline.remove(PayloadDecoder.class);
        result.complete(backend);
    }
}
