package io.shareddb.api.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.api.peer.PeerTransport.Response;
import io.shareddb.api.peer.PeerTransport.Use;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.BlockingCalls;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.tls.NodeTls;
import io.shareddb.log.transport.Dialer;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the connections to a peer whose bytes the test writes itself. */
@Timeout(30)
class PeerTransportTest {
    private static final NodeId SELF = new NodeId("caller");
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
    private static final String CHUNKED = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
    private final PeerAddress address = new PeerAddress("127.0.0.1", listener.getLocalPort());
    private final PeerTransport transport = new PeerTransport(SELF, new Dialer(), Optional.empty());

    PeerTransportTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        transport.close();
        listener.close();
    }

    @Test
    void callsShareAConnectionAndAStreamGetsANewOne() throws IOException {
        CompletableFuture<String> first = start(Use.CALL);
        try (Socket shared = listener.accept()) {
            answer(shared, OK);
            assertThat(first.join()).isEqualTo("ok");

            CompletableFuture<String> stream = start(Use.STREAM);
            try (Socket own = listener.accept()) {
                answer(own, OK);
                assertThat(stream.join()).isEqualTo("ok");
                assertThat(own.getInputStream().read()).isEqualTo(-1);
            }

            CompletableFuture<String> second = start(Use.CALL);
            answer(shared, OK);
            assertThat(second.join()).isEqualTo("ok");
        }
    }

    @Test
    void idleConnectionThatThePeerHasClosedIsReplaced() throws IOException {
        for (int i = 0; i < 2; i++) {
            CompletableFuture<String> call = start(Use.CALL);
            try (Socket peer = listener.accept()) {
                peer.setSoLinger(true, 10); // Closing then waits for the client's kernel to acknowledge it.
                answer(peer, OK);
                assertThat(call.join()).isEqualTo("ok");
            }
        }
    }

    @Test
    void requestWithoutAResponseIsNotRepeated() throws IOException {
        CompletableFuture<String> first = start(Use.CALL);
        CompletableFuture<String> second;
        try (Socket peer = listener.accept()) {
            answer(peer, OK);
            first.join();
            second = start(Use.CALL);
            answer(peer, "");
        }
        assertThatThrownBy(second::join).hasCauseInstanceOf(IOException.class);
        listener.setSoTimeout(1);
        assertThatThrownBy(listener::accept).isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void bodyThatIsCutAnywhereFailsEachLaterRead() throws IOException {
        String whole = CHUNKED + "10\r\n0123456789abcdef\r\n2\r\nok\r\n0\r\n\r\n";
        for (int length = CHUNKED.length(); length <= whole.lastIndexOf('0'); length++) {
            assertReadsFail(whole.substring(0, length));
        }
        assertReadsFail(OK.substring(0, OK.length() - 1));
    }

    private void assertReadsFail(String bytes) throws IOException {
        CompletableFuture<Response> opened = BlockingCalls.start("test", () -> send(transport, Use.STREAM, LONG));
        try (Socket peer = listener.accept()) {
            answer(peer, bytes);
        }
        try (Response response = opened.join()) {
            assertThatThrownBy(response::readAllBytes, "%s", bytes).isInstanceOf(IOException.class);
            assertThatThrownBy(response::read, "%s", bytes).isInstanceOf(IOException.class);
        }
    }

    @Test
    void bodyWithoutALengthOrChunksIsRefused() throws IOException {
        CompletableFuture<String> stream = start(Use.STREAM);
        try (Socket peer = listener.accept()) {
            answer(peer, "HTTP/1.1 200 OK\r\n\r\nrows");
        }
        assertThatThrownBy(stream::join).hasMessageContaining("does not mark its end");
    }

    @Test
    void closingAStreamEndsAReadWithoutWaitingForThePeer() throws IOException {
        CompletableFuture<Response> opened = BlockingCalls.start("test", () -> send(transport, Use.STREAM, LONG));
        try (Socket peer = listener.accept()) {
            answer(peer, CHUNKED);
            Response response = opened.join();
            CompletableFuture<byte[]> read = BlockingCalls.start("test", response::readAllBytes);

            response.close();

            assertThatThrownBy(read::join).hasCauseInstanceOf(IOException.class);
            assertThat(peer.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void interruptOfAPlatformThreadEndsItsRequest() throws IOException {
        FutureTask<Response> request = new FutureTask<>(() -> send(transport, Use.STREAM, LONG));
        DaemonThreads.start("test", request);
        try (Socket peer = listener.accept()) {
            answer(peer, "");
            request.cancel(true);
            assertThat(peer.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void closingTheTransportFailsCurrentAndLaterRequests() throws IOException {
        CompletableFuture<String> call = start(Use.CALL);
        try (Socket peer = listener.accept()) {
            answer(peer, "");
            transport.close();
            assertThatThrownBy(call::join).hasCauseInstanceOf(IOException.class);
        }
        assertThatThrownBy(() -> send(transport, Use.CALL, LONG)).hasMessage("this node is stopping");
    }

    @Test
    void timeoutCoversTheLookupTheHandshakeAndTheHeaders() {
        assertThatThrownBy(() -> send(transport, Use.CALL, SHORT)).isInstanceOf(SocketTimeoutException.class);

        NodeTls tls = NodeTls.ofSecret("caller", new byte[] {1}, Optional.empty());
        try (PeerTransport secure = new PeerTransport(SELF, new Dialer(), Optional.of(tls))) {
            assertThatThrownBy(() -> send(secure, Use.STREAM, SHORT)).isInstanceOf(SocketTimeoutException.class);
        }

        CompletableFuture<InetSocketAddress> lookup = new CompletableFuture<>();
        try (PeerTransport waiting = new PeerTransport(SELF, new Dialer(_ -> lookup.join()), Optional.empty())) {
            assertThatThrownBy(() -> sendByName(waiting, SHORT)).isInstanceOf(SocketTimeoutException.class);
        } finally {
            lookup.complete(InetSocketAddress.createUnresolved("db1.invalid", 1));
        }
    }

    @Test
    @Tag(Tags.SLOW)
    void pollOutwaitsTheHandshakeThatAnotherOneHasAbandonedAndCallsReuseIt() throws IOException {
        NodeTls tls = NodeTls.ofSecret("node", new byte[] {1}, Optional.empty());
        try (PeerTransport secure = new PeerTransport(SELF, new Dialer(), Optional.of(tls))) {
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> send(secure, Use.POLL, LONG)).isInstanceOf(SocketTimeoutException.class);
                listener.accept().close();
            }

            CompletableFuture<String> poll = start(secure, Use.POLL);
            try (SSLSocket peer =
                    (SSLSocket) tls.context().getSocketFactory().createSocket(listener.accept(), "", 0, true)) {
                // The peer is late by the usual timeout, which this call waits for.
                assertThatThrownBy(() -> send(secure, Use.CALL, LONG)).isInstanceOf(SocketTimeoutException.class);
                peer.setUseClientMode(false);
                peer.setSSLParameters(tls.parameters());
                answer(peer, OK);
                assertThat(poll.join()).isEqualTo("ok");

                CompletableFuture<String> call = start(secure, Use.CALL);
                answer(peer, OK);
                assertThat(call.join()).isEqualTo("ok");
            }
        }
    }

    @Test
    @Tag(Tags.SLOW)
    void pollAfterATimeoutOutlastsAnOrdinaryRequest() {
        try (HttpPeerClient client = new HttpPeerClient(SELF, Optional.empty())) {
            assertThat(client.pollReport(address)).failsWithin(LONG);

            var poll = client.pollReport(address);

            assertThat(client.fetchReport(address)).failsWithin(LONG);
            assertThat(poll).isNotDone();
        }
    }

    /** A recovery waits for a peer that refuses this node, but not for one that is unreachable. */
    @Test
    void writeThatFailsBecauseThePeerRejectsTheCertificateIsAFailureOfTls() throws IOException {
        NodeTls peersTls = NodeTls.ofSecret("peer", new byte[] {1}, Optional.empty());
        NodeTls rejected = NodeTls.ofSecret("caller", new byte[] {2}, Optional.of(new byte[] {1}));
        ClassicHttpRequest request = new BasicClassicHttpRequest("POST", "/");
        request.setEntity(new ByteArrayEntity(new byte[16 << 20], null)); // The body exceeds the kernel's buffers.
        try (PeerTransport secure = new PeerTransport(SELF, new Dialer(), Optional.of(rejected))) {
            CompletableFuture<Response> call =
                    BlockingCalls.start("test", () -> secure.send(address, request, Use.STREAM, LONG));
            try (SSLSocket peer =
                    (SSLSocket) peersTls.context().getSocketFactory().createSocket(listener.accept(), "", 0, true)) {
                peer.setUseClientMode(false);
                peer.setSSLParameters(peersTls.parameters());
                assertThatThrownBy(peer::startHandshake).isInstanceOf(SSLException.class);
            }
            assertThatThrownBy(call::join).hasCauseInstanceOf(SSLException.class);
        }
    }

    @Test
    void nameThatWasNeverFoundIsReported() {
        try (PeerTransport lost = new PeerTransport(SELF, new Dialer(name -> name), Optional.empty())) {
            assertThatThrownBy(() -> sendByName(lost, LONG))
                    .isInstanceOf(UnknownHostException.class)
                    .hasMessage("db1.invalid");
        }
    }

    private static Response sendByName(PeerTransport sender, Duration timeout) throws IOException {
        PeerAddress name = new PeerAddress("db1.invalid", 1);
        return sender.send(name, new BasicClassicHttpRequest("POST", "/"), Use.CALL, timeout);
    }

    private Response send(PeerTransport sender, Use use, Duration timeout) throws IOException {
        return sender.send(address, new BasicClassicHttpRequest("POST", "/"), use, timeout);
    }

    private CompletableFuture<String> start(Use use) {
        return start(transport, use);
    }

    private CompletableFuture<String> start(PeerTransport sender, Use use) {
        return BlockingCalls.start("test", () -> {
            try (Response response = send(sender, use, LONG)) {
                return new String(response.readAllBytes(), US_ASCII);
            }
        });
    }

    /** Reads a request without a body, and sends {@code response}. */
    private static void answer(Socket peer, String response) throws IOException {
        StringBuilder request = new StringBuilder();
        while (request.indexOf("\r\n\r\n") < 0) {
            int octet = peer.getInputStream().read();
            assertThat(octet).isNotNegative();
            request.append((char) octet);
        }
        peer.getOutputStream().write(response.getBytes(US_ASCII));
    }
}
