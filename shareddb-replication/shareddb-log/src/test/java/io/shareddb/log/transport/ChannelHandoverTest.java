package io.shareddb.log.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.shareddb.log.io.EventLoops;
import io.shareddb.testing.LogCheck;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ChannelHandoverTest {
    private final EventLoop source = EventLoops.start(1, "source").next();
    private final EventLoop target = EventLoops.start(1, "target").next();
    private final CompletableFuture<Boolean> ranOnTarget = new CompletableFuture<>();
    private Channel channel;

    @BeforeEach
    void register() throws Exception {
        channel = EventLoops.clientChannel(source).getConstructor().newInstance();
        source.register(channel).sync();
    }

    @AfterEach
    void stopLoops() {
        stop(source);
        stop(target);
    }

    private static void stop(EventLoop loop) {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private void move() {
        source.execute(() -> ChannelHandover.move(channel, target, () -> ranOnTarget.complete(target.inEventLoop())));
    }

    @Test
    void continuesOnTheTargetLoop() throws Exception {
        move();

        assertThat(ranOnTarget.get()).isTrue();
        assertThat(channel.eventLoop().equals(target)).isTrue();
    }

    @Test
    void closesTheChannelWithoutAnErrorIfTheTargetHasTerminated() {
        stop(target);

        List<String> errors = LogCheck.errorsDuring(() -> {
            move();
            assertThat(channel.closeFuture().awaitUninterruptibly(30, TimeUnit.SECONDS))
                    .isTrue();
        });

        assertThat(errors).isEmpty();
        assertThat(ranOnTarget).isNotDone();
    }
}
