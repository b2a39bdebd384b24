package io.shareddb.log.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.shareddb.log.NodeId;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OutboundHandlerTest {
    @Test
    void handshakeWithSilentPeerTimesOut() {
        Hello hello = new Hello("test", new NodeId("a"), new NodeId("b"));
        EmbeddedChannel channel = new EmbeddedChannel(new OutboundHandler(hello, accepted -> {}, failure -> {}));
        assertThat(channel.releaseOutbound()).as("the greeting was sent").isTrue();
        assertThat(channel.isOpen()).isTrue();

        channel.advanceTimeBy(Hello.TIMEOUT_SECONDS, TimeUnit.SECONDS);
        channel.runPendingTasks();

        assertThat(channel.isOpen()).isFalse();
    }
}
