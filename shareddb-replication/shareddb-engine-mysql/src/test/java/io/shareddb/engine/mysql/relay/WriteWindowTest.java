package io.shareddb.engine.mysql.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.shareddb.log.io.EventLoops;
import io.shareddb.testing.LogCheck;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WriteWindowTest {
    @Test
    void writerThatOutlivesTheEventLoopSeesAClosedConnection() throws Exception {
        EventLoopGroup loop = EventLoops.start(1, "relay");
        Channel channel = EventLoops.clientChannel(loop).getConstructor().newInstance();
        loop.register(channel).sync();
        WriteWindow window = new WriteWindow(channel, 1);
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        ByteBuf bytes = Unpooled.buffer().writeLong(1);

        List<String> errors = LogCheck.errorsDuring(() -> {
            assertThatIOException().isThrownBy(() -> window.send(bytes));
            window.closeAfterWrites();
        });

        assertThat(errors).isEmpty();
        assertThat(bytes.refCnt()).isZero();
    }
}
