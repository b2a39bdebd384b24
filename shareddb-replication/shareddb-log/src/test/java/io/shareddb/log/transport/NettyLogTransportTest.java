package io.shareddb.log.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.netty.buffer.ByteBuf;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.PacketLoss;
import io.shareddb.log.tls.NodeTls;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(60)
class NettyLogTransportTest {
    private final Map<NodeId, InetSocketAddress> addresses = new ConcurrentHashMap<>();
    private final List<NettyLogTransport> transports = new ArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(NettyLogTransport.class);
    private final BlockingQueue<String> warnings = new LinkedBlockingQueue<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel() == Level.WARN) {
                warnings.add(event.getFormattedMessage());
            }
        }
    };

    /** One transport and what it received. */
    private record Node(NodeId id, NettyLogTransport transport, BlockingQueue<String> received)
            implements LogTransport.Receiver {
        @Override
        public void onFrame(NodeId from, ByteBuf frame) {
            String text = frame.toString(StandardCharsets.UTF_8);
            if (text.equals("malformed")) {
                throw new IllegalArgumentException(text);
            }
            received.add(from + ": " + text);
        }

        @Override
        public void onBatchEnd() {}

        @Override
        public void onRefused(NodeId peer) {
            received.add("refused by " + peer);
        }

        void send(NodeId to, String text) {
            transport.thread().execute(() -> {
                ByteBuf frame = transport.allocateFrame(16);
                frame.writeCharSequence(text, StandardCharsets.UTF_8);
                transport.send(to, frame);
                transport.flush();
            });
        }

        boolean isConnected(NodeId peer) {
            return CompletableFuture.supplyAsync(() -> transport.isConnected(peer), transport.loop())
                    .join();
        }

        String next() throws InterruptedException {
            return String.valueOf(received.poll(20, TimeUnit.SECONDS));
        }
    }

    private Node start(String id, String cluster, String secret) throws IOException {
        return start(id, cluster, Optional.of(NodeTls.ofSecret(id, bytes(secret), Optional.empty())));
    }

    private static byte[] bytes(String secret) {
        return secret.getBytes(StandardCharsets.UTF_8);
    }

    private Node start(String id, String cluster, Optional<NodeTls> tls) throws IOException {
        NodeId self = new NodeId(id);
        NettyLogTransport transport = new NettyLogTransport(new NettyLogTransport.Settings(
                cluster,
                self,
                addresses.getOrDefault(self, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                peer -> Optional.ofNullable(addresses.get(peer)),
                tls));
        transports.add(transport);
        Node node = new Node(self, transport, new LinkedBlockingQueue<>());
        transport.start(node);
        addresses.put(self, transport.address());
        return node;
    }

    @BeforeEach
    void captureWarnings() {
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void close() {
        logger.detachAppender(appender);
        transports.forEach(NettyLogTransport::close);
    }

    @Test
    void framesArriveInOrderWithTheirSender() throws Exception {
        Node a = start("a", "test", "secret");
        Node b = start("b", "test", "secret");
        for (int i = 0; i < 50; i++) {
            a.send(b.id(), "frame " + i);
        }
        for (int i = 0; i < 50; i++) {
            assertThat(b.next()).isEqualTo("a: frame " + i);
        }
        b.send(a.id(), "back");
        assertThat(a.next()).isEqualTo("b: back");
    }

    @Test
    void nodeWithWrongSecretIsRejected() throws Exception {
        Node a = start("a", "test", "secret");
        Node stranger = start("b", "test", "guess");
        Node c = start("c", "test", "secret");
        stranger.send(a.id(), "let me in");
        a.send(stranger.id(), "for members only");
        c.send(a.id(), "hello");
        assertThat(a.next()).isEqualTo("c: hello");
        assertThat(stranger.received()).isEmpty();
        assertThat(awaitFourWarnings())
                .as("each node logs its own diagnosis and its peer's")
                .anyMatch(text -> text.startsWith("a has no connection with node b at")
                        && text.contains("its certificate (CN=b of CN=shareddb authority ")
                        && text.endsWith("is CLUSTER_SECRET the same on all nodes?"))
                .anyMatch(text -> text.startsWith("b has no connection with node a at")
                        && text.contains("its certificate (CN=a of CN=shareddb authority "))
                .anyMatch(text -> text.startsWith("a has no connection with a peer at /127.0.0.1:")
                        && text.contains("it rejects this node's certificate")
                        && text.endsWith("is CLUSTER_SECRET the same on all nodes?"))
                .anyMatch(text -> text.startsWith("b has no connection with a peer at")
                        && text.contains("it rejects this node's certificate"));
    }

    private List<String> awaitFourWarnings() throws InterruptedException {
        List<String> found = new ArrayList<>();
        while (found.size() < 4) {
            found.add(String.valueOf(warnings.poll(20, TimeUnit.SECONDS)));
        }
        return found;
    }

    @Test
    void nodesCommunicateDuringSecretRotation() throws Exception {
        Node onOldSecret = start(
                "a", "test", Optional.of(NodeTls.ofSecret("a", bytes("old secret"), Optional.of(bytes("new secret")))));
        Node onNewSecret = start(
                "b", "test", Optional.of(NodeTls.ofSecret("b", bytes("new secret"), Optional.of(bytes("old secret")))));
        Node rotated = start("c", "test", "new secret");
        onOldSecret.send(onNewSecret.id(), "one");
        assertThat(onNewSecret.next()).isEqualTo("a: one");
        onNewSecret.send(onOldSecret.id(), "two");
        assertThat(onOldSecret.next()).isEqualTo("b: two");
        rotated.send(onNewSecret.id(), "three");
        assertThat(onNewSecret.next()).isEqualTo("c: three");
        onNewSecret.send(rotated.id(), "four");
        assertThat(rotated.next()).isEqualTo("b: four");
    }

    @Test
    void nodeThatProvesBothSecretsReachesPeersWithEitherOne() throws Exception {
        NodeTls tls = NodeTls.ofSecret("a", bytes("old"), Optional.empty());
        tls.useSecrets(bytes("new"), Optional.of(bytes("old")), true);
        Node rotating = start("a", "test", Optional.of(tls));

        for (Node peer : List.of(start("b", "test", "old"), start("c", "test", "new"))) {
            rotating.send(peer.id(), "out");
            assertThat(peer.next()).isEqualTo("a: out");
            peer.send(rotating.id(), "in");
            assertThat(rotating.next()).isEqualTo(peer.id() + ": in");
        }
    }

    @Test
    void droppingASecretDisconnectsOnlyThePeersThatNeverProvedTheNewOne() throws Exception {
        NodeTls own = NodeTls.ofSecret("a", bytes("old"), Optional.empty());
        NodeTls peers = NodeTls.ofSecret("b", bytes("old"), Optional.empty());
        Node node = start("a", "test", Optional.of(own));
        Node rotated = start("b", "test", Optional.of(peers));
        Node stale = start("c", "test", "old");
        for (Node peer : List.of(rotated, stale)) {
            peer.send(node.id(), "before");
            assertThat(node.next()).endsWith("before");
        }
        own.useSecrets(bytes("new"), Optional.of(bytes("old")), true);
        peers.useSecrets(bytes("new"), Optional.of(bytes("old")), true);
        node.send(rotated.id(), "a new connection");
        assertThat(rotated.next()).isEqualTo("a: a new connection");
        peers.useSecrets(bytes("unrelated"), Optional.of(bytes("new")), false); // The peer could not connect again.

        own.useSecrets(bytes("new"), Optional.empty(), false);

        while (node.isConnected(stale.id())) {
            assertThat(node.received().poll(100, TimeUnit.MILLISECONDS)).isNull();
        }
        rotated.send(node.id(), "after");
        assertThat(node.next()).isEqualTo("b: after");
    }

    @Test
    void nodeWithoutTlsIsRejected() throws Exception {
        Node a = start("a", "test", "secret");
        Node plain = start("b", "test", Optional.<NodeTls>empty());
        plain.send(a.id(), "let me in");
        assertThat(warnings.poll(20, TimeUnit.SECONDS))
                .contains("it does not use TLS")
                .contains("CLUSTER_TLS");
        assertThat(a.received()).isEmpty();
    }

    @Test
    void nodeOfAnotherClusterIsRejected() throws Exception {
        Node a = start("a", "test", "secret");
        Node other = start("b", "other", "secret");
        Node c = start("c", "test", "secret");
        other.send(a.id(), "wrong door");
        c.send(a.id(), "hello");
        assertThat(a.next()).isEqualTo("c: hello");
    }

    @Test
    void peerIsConnectedUntilItStops() throws Exception {
        Node a = start("a", "test", "secret");
        Node b = start("b", "test", "secret");
        assertThat(a.isConnected(b.id())).isFalse();

        b.send(a.id(), "one");
        assertThat(a.next()).isEqualTo("b: one");
        assertThat(a.isConnected(b.id())).isTrue();

        a.send(b.id(), "two");
        assertThat(b.next()).isEqualTo("a: two");
        b.transport().close();
        assertThat(a.next()).isEqualTo("refused by b");
        assertThat(a.isConnected(b.id())).isFalse();
    }

    @Test
    void stoppedPeerIsReportedAndReconnectedAfterRestart() throws Exception {
        Node a = start("a", "test", "secret");
        Node b = start("b", "test", "secret");
        a.send(b.id(), "one");
        assertThat(b.next()).isEqualTo("a: one");
        b.transport().close();
        assertThat(a.next()).isEqualTo("refused by b");
        Node restarted = start("b", "test", "secret");
        for (int i = 0; restarted.received().isEmpty() && i < 1_000; i++) {
            a.send(b.id(), "two");
            String message = restarted.received().poll(20, TimeUnit.MILLISECONDS);
            if (message != null) {
                restarted.received().add(message);
            }
        }
        assertThat(restarted.next()).isEqualTo("a: two");
    }

    @Test
    @Tag(Tags.SLOW)
    void silentConnectionIsReplacedByOneToTheCurrentAddress() throws Exception {
        Node a = start("a", "test", "secret");
        Node lost = start("b", "test", "secret");
        a.send(lost.id(), "one");
        assertThat(lost.next()).isEqualTo("a: one");

        PacketLoss.silenceConnectionsTo(lost.transport().address());
        addresses.remove(lost.id());
        Node moved = start("b", "test", "secret");

        String message = null;
        while (message == null) {
            a.send(moved.id(), "two");
            message = moved.received().poll(100, TimeUnit.MILLISECONDS);
        }
        assertThat(message).isEqualTo("a: two");
        while (lost.isConnected(a.id())) {
            assertThat(lost.received().poll(100, TimeUnit.MILLISECONDS)).isNull();
        }
    }

    @Test
    void onlySmallFramesAreQueuedForUnreachablePeer() throws Exception {
        Node a = start("a", "test", "secret");
        NodeId b = new NodeId("b");
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            addresses.put(b, (InetSocketAddress) free.getLocalSocketAddress());
        }
        List<ByteBuf> frames = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> sent = new CompletableFuture<>();
        a.transport().thread().execute(() -> {
            for (int i = 0; i < 100; i++) {
                ByteBuf frame = a.transport().allocateFrame(16);
                frame.writeZero(i == 0 ? 5 : 1 << 20);
                frames.add(frame);
                a.transport().send(b, frame);
            }
            sent.complete(null);
        });
        sent.get(20, TimeUnit.SECONDS);
        assertThat(frames.stream().filter(frame -> frame.refCnt() > 0)).containsExactly(frames.get(0));
        assertThat(start("b", "test", "secret").next()).startsWith("a: ").hasSize("a: ".length() + 5);
    }

    @Test
    void malformedFrameClosesOnlyItsConnection() throws Exception {
        Node a = start("a", "test", "secret");
        Node b = start("b", "test", "secret");
        b.send(a.id(), "one");
        assertThat(a.next()).isEqualTo("b: one");
        b.send(a.id(), "malformed");
        String message = null;
        for (int i = 0; message == null && i < 1_000; i++) {
            b.send(a.id(), "two");
            message = a.received().poll(20, TimeUnit.MILLISECONDS);
        }
        assertThat(message).isEqualTo("b: two");
    }

    @Test
    void garbageAndOversizedLengthsCloseTheConnection() throws Exception {
        Node a = start("a", "test", "secret");
        Random random = new Random(7);
        for (int i = 0; i < 20; i++) {
            byte[] garbage = new byte[4 + random.nextInt(600)];
            random.nextBytes(garbage);
            if (i % 2 == 0) {
                ByteBuffer.wrap(garbage).putInt(0, Integer.MAX_VALUE);
            }
            try (Socket socket = new Socket(
                    InetAddress.getLoopbackAddress(), a.transport().address().getPort())) {
                socket.setSoTimeout(10_000);
                socket.getOutputStream().write(garbage);
                socket.getOutputStream().flush();
                assertThat(isClosed(socket)).isTrue();
            }
        }
        Node b = start("b", "test", "secret");
        b.send(a.id(), "still there");
        assertThat(a.next()).isEqualTo("b: still there");
    }

    /**
     * Waits for the server to close the socket. The server does so immediately for an oversized length, and otherwise
     * after the handshake timeout.
     */
    private static boolean isClosed(Socket socket) {
        try (InputStream in = socket.getInputStream()) {
            return in.read() < 0;
        } catch (IOException e) {
            return !(e instanceof SocketTimeoutException);
        }
    }
}
