package io.shareddb.log.io;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * Connects to a server that has several addresses, such as a Unix socket and a TCP port. For a short statement, a Unix
 * socket has about a third less overhead than local TCP on both sides. A connection to another machine has the limit
 * {@link SilenceLimit#SESSION}. Stateless.
 */
public final class SocketConnector {
    private SocketConnector() {}

    /** Receives the result of a connection attempt on the event loop. */
    public interface Listener {
        /**
         * Called when the channel is connected. Nothing has been read yet, so handlers that are added now see all
         * input.
         */
        void onConnected(Channel channel);

        /**
         * Called when no address accepted the connection.
         *
         * @param failure the failure of the last address
         */
        void onConnectFailed(Throwable failure);

        /** Reports the result of {@code attempt} to this listener. */
        default void observe(Future<Channel> attempt) {
            attempt.addListener(done -> {
                if (done.isSuccess()) {
                    onConnected(attempt.getNow());
                } else {
                    onConnectFailed(done.cause());
                }
            });
        }
    }

    /**
     * Connects to the first of {@code addresses} that accepts the connection. A Unix socket with a full backlog refuses
     * immediately, whereas TCP waits, so the next address is tried in that case too.
     *
     * @param loop the event loop of the channel, which need not be the calling thread
     * @param addresses one or more instances of {@link UnixDomainSocketAddress} or {@link InetSocketAddress}
     * @param timeout the connect timeout for each address
     */
    public static void connectToFirst(
            EventLoop loop, List<SocketAddress> addresses, Duration timeout, Listener listener) {
        if (!loop.inEventLoop()) { // Otherwise the channel could become active before the listener is added.
            loop.execute(() -> connectToFirst(loop, addresses, timeout, listener));
            return;
        }
        SocketAddress address = addresses.get(0);
        List<SocketAddress> remaining = addresses.subList(1, addresses.size());
        ChannelFuture connectFuture = bootstrap(loop, address)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(timeout.toMillis()))
                .handler(new CloseOnError())
                .connect(EventLoops.addressFor(loop, address));
        connectFuture.addListener(future -> {
            if (future.isSuccess()) {
                connectFuture.channel().pipeline().remove(CloseOnError.class);
                if (address instanceof InetSocketAddress tcp
                        && !tcp.getAddress().isLoopbackAddress()) {
                    SilenceLimit.SESSION.applyTo(connectFuture.channel());
                }
                listener.onConnected(connectFuture.channel());
            } else if (remaining.isEmpty()) {
                listener.onConnectFailed(future.cause());
            } else {
                connectToFirst(loop, remaining, timeout, listener);
            }
        });
    }

    /** Netty may read from a socket whose connection attempt failed. The attempt's future reports that failure. */
    private static final class CloseOnError extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            var _ = ctx.close();
        }
    }

    private static Bootstrap bootstrap(EventLoop loop, SocketAddress address) {
        Bootstrap bootstrap = new Bootstrap().group(loop);
        return address instanceof UnixDomainSocketAddress
                ? bootstrap.channel(EventLoops.domainClientChannel(loop))
                : bootstrap.channel(EventLoops.clientChannel(loop)).option(ChannelOption.TCP_NODELAY, true);
    }
}
