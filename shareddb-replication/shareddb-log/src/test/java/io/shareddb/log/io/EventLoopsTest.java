package io.shareddb.log.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EventLoopsTest {
    @Test
    void channelTypesMatchExternalLoops() {
        EventLoopGroup selectors = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            assertThat(EventLoops.clientChannel(selectors)).isEqualTo(NioSocketChannel.class);
            assertThat(EventLoops.serverChannel(selectors.next())).isEqualTo(NioServerSocketChannel.class);
            assertThat(EventLoops.transportName(selectors)).isEqualTo("selectors");
        } finally {
            selectors.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    @Test
    void createdLoopsUseEpollIfAvailable() {
        EventLoopGroup loops = EventLoops.start(1, "test");
        try {
            assertThat(EventLoops.transportName(loops.next())).isEqualTo(Epoll.isAvailable() ? "epoll" : "selectors");
        } finally {
            loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    @Test
    void aShutdownThatBeginsDuringATaskClosesEveryChannel() {
        EventLoopGroup loops = EventLoops.start(1, "test");
        Channel listening = new ServerBootstrap()
                .group(loops)
                .channel(EventLoops.serverChannel(loops))
                .childHandler(new ChannelInboundHandlerAdapter())
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel();

        loops.execute(() -> {
            var _ = loops.shutdownGracefully(0, 5, TimeUnit.SECONDS);
        });
        loops.terminationFuture().syncUninterruptibly();

        assertThat(listening.isOpen()).isFalse();
    }
}
