package io.shareddb.log.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.NodeId;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class PeerTest {
    private final ManualConnector connector = new ManualConnector();
    private final Peer peer = new Peer(connector, new NodeId("a"), new NodeId("b"), () -> {});

    @Test
    void anInboundConnectionEndsTheBackOff() {
        peer.onDisconnected(true);

        peer.onInboundConnection();

        assertThat(connector.attempts).isEqualTo(1);
    }

    @Test
    void anInboundConnectionDoesNotDuplicateARunningAttempt() {
        peer.onDisconnected(true);
        connector.timers.remove().run();

        peer.onInboundConnection();

        assertThat(connector.attempts).isEqualTo(1);
    }

    @Test
    void theTimerOfASkippedBackOffDoesNotEndTheNextOne() {
        peer.onDisconnected(true);
        peer.onInboundConnection();
        peer.onDisconnected(true);

        connector.timers.remove().run();
        assertThat(connector.attempts).isEqualTo(1);
        connector.timers.remove().run();
        assertThat(connector.attempts).isEqualTo(2);
    }

    private static final class ManualConnector implements Peer.Connector {
        private final Queue<Runnable> timers = new ArrayDeque<>();
        private int attempts;

        @Override
        public void connect(Peer peer) {
            attempts++;
        }

        @Override
        public void schedule(Runnable task, int delayMillis) {
            timers.add(task);
        }

        @Override
        public boolean isClosed() {
            return false;
        }
    }
}
