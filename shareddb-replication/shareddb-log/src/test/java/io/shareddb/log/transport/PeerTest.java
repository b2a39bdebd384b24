package io.shareddb.log.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.embedded.EmbeddedChannel;
import io.shareddb.log.NodeId;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class PeerTest {
    private final ManualConnector connector = new ManualConnector();
    private final Peer peer = new Peer(connector, new NodeId("a"), new NodeId("b"), () -> {});

    @Test
    void anInboundConnectionEndsTheBackOff() {
        peer.onDisconnected(Peer.Cause.REFUSED);

        peer.onInboundConnection();

        assertThat(connector.attempts).isEqualTo(1);
    }

    @Test
    void anInboundConnectionDoesNotDuplicateARunningAttempt() {
        peer.onDisconnected(Peer.Cause.REFUSED);
        connector.timers.remove().run();

        peer.onInboundConnection();

        assertThat(connector.attempts).isEqualTo(1);
    }

    @Test
    void theTimerOfASkippedBackOffDoesNotEndTheNextOne() {
        peer.onDisconnected(Peer.Cause.REFUSED);
        peer.onInboundConnection();
        peer.onDisconnected(Peer.Cause.REFUSED);

        connector.timers.remove().run();
        assertThat(connector.attempts).isEqualTo(1);
        connector.timers.remove().run();
        assertThat(connector.attempts).isEqualTo(2);
    }

    @Test
    void attemptThatTimedOutIsRepeatedAtOnceAndIsNoRefusal() {
        Peer connected = new Peer(connector, new NodeId("a"), new NodeId("b"), () -> fail("reported a refusal"));
        connected.onConnected(new EmbeddedChannel());
        connected.onDisconnected(Peer.Cause.OTHER);

        for (int i = 0; i < 10; i++) {
            connected.onDisconnected(Peer.Cause.of(new ConnectTimeoutException()));
        }

        assertThat(connector.lastDelayMillis).isEqualTo(1);
    }

    @Test
    void brokenInboundConnectionEndsTheOutboundOne() {
        EmbeddedChannel outbound = new EmbeddedChannel();
        peer.onConnected(outbound);

        peer.onInboundConnectionBroken();

        assertThat(outbound.isOpen()).isFalse();
    }

    private static final class ManualConnector implements Peer.Connector {
        private final Queue<Runnable> timers = new ArrayDeque<>();
        private int attempts;
        private int lastDelayMillis;

        @Override
        public void connect(Peer peer) {
            attempts++;
        }

        @Override
        public void schedule(Runnable task, int delayMillis) {
            timers.add(task);
            lastDelayMillis = delayMillis;
        }

        @Override
        public boolean isClosed() {
            return false;
        }
    }
}
