package io.shareddb.log.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LogEventLoopTest {
    @Test
    void shutdownDuringATaskClosesTheChannels() {
        EventLoopGroup group = LogEventLoop.newGroup("test");
        Channel server = new ServerBootstrap()
                .group(group)
                .channel(LogEventLoop.serverChannel())
                .childHandler(new ChannelInboundHandlerAdapter())
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel();

        group.execute(() -> {
            var unused = group.shutdownGracefully(0, 5, TimeUnit.SECONDS);
        });
        group.terminationFuture().syncUninterruptibly();

        assertThat(server.isOpen()).isFalse();
    }
}
