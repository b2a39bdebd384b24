package io.shareddb.log.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag(Tags.SLOW)
@Timeout(60)
class SilenceLimitTest {
    private static final int MORE_THAN_THE_BUFFERS = 32 << 20;

    private final EventLoopGroup epoll = EventLoops.start(1, "test");
    private final EventLoopGroup selectors = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    private final InetSocketAddress address = (InetSocketAddress) server.getLocalSocketAddress();
    private final List<Socket> accepted = new ArrayList<>();

    SilenceLimitTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        for (EventLoopGroup loops : List.of(epoll, selectors)) {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        }
        for (Socket socket : accepted) {
            socket.close();
        }
        server.close();
    }

    @Test
    void silentConnectionsEndWithAndWithoutDataInFlight() throws Exception {
        Channel sending = connect(epoll);
        Channel idle = connect(epoll);
        Channel idleWithoutEpoll = connect(selectors);
        try (Socket blocking = new Socket(address.getAddress(), address.getPort())) {
            SilenceLimit.LOG.applyTo(blocking);
            blocking.setSoTimeout(30_000);
            for (int i = 0; i < 4; i++) {
                accepted.add(server.accept());
            }

            PacketLoss.silenceConnectionsTo(address);
            sending.writeAndFlush(Unpooled.wrappedBuffer(new byte[1])).sync();

            assertThatThrownBy(() -> blocking.getInputStream().read()).isInstanceOf(SocketException.class);
        }
        for (Channel channel : List.of(sending, idle, idleWithoutEpoll)) {
            assertThat(channel.closeFuture().await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void peerThatNeitherReadsNorWritesIsNotSilent() throws Exception {
        Channel blocked = connect(epoll);
        try (Socket slowReader = server.accept()) {
            Channel idle = connect(epoll);
            ChannelFuture written = blocked.writeAndFlush(Unpooled.wrappedBuffer(new byte[MORE_THAN_THE_BUFFERS]));

            // After this time, the probes of the full window have been further apart than the limit.
            assertThat(written.await(13, TimeUnit.SECONDS)).isFalse();

            slowReader.getInputStream().skipNBytes(MORE_THAN_THE_BUFFERS);
            assertThat(blocked.isActive()).isTrue();
            assertThat(idle.isActive()).isTrue();
        }
    }

    private Channel connect(EventLoopGroup loops) throws InterruptedException {
        return new Bootstrap()
                .group(loops)
                .channel(EventLoops.clientChannel(loops))
                .handler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void handlerAdded(ChannelHandlerContext context) {
                        SilenceLimit.LOG.applyTo(context.channel());
                    }

                    @Override
                    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                        var _ = context.close();
                    }
                })
                .connect(address)
                .sync()
                .channel();
    }
}
