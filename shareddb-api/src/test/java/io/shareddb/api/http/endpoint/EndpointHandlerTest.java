package io.shareddb.api.http.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.http.HttpServer;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.log.NodeId;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests requests that try to exhaust or deceive the server. */
class EndpointHandlerTest {
    private static final Duration BODY_TIMEOUT = Duration.ofMillis(300);

    private final Semaphore running = new Semaphore(0);
    private final CompletableFuture<Response> release = new CompletableFuture<>();
    private HttpServer server;

    @BeforeEach
    void start() {
        start(BODY_TIMEOUT);
    }

    private static Response failAfterBytes(Request request) {
        return new Response.Streamed("text/csv", Map.of(), out -> {
            out.write(new byte[request.query("bytes", 0, 0, Integer.MAX_VALUE)]);
            throw new ProblemException(Problem.badRequest("the statement failed"));
        });
    }

    private String receive(String requestLine) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.address().getPort())) {
            socket.setSoTimeout(30_000);
            String request = requestLine + "\r\nHost: localhost\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    @Test
    void failedStreamIsRecognizableWithoutAPersistentConnection() throws IOException {
        assertThat(receive("GET /v1/failing?bytes=100000 HTTP/1.1"))
                .contains("Transfer-Encoding: chunked")
                .doesNotEndWith("0\r\n\r\n");
        assertThatThrownBy(() -> receive("GET /v1/failing?bytes=100000 HTTP/1.0"))
                .isInstanceOf(SocketException.class);
    }

    @Test
    void earlyFailureOfAStreamIsAProblemWithoutItsFirstBytes() throws IOException {
        assertThat(receive("GET /v1/failing?bytes=10 HTTP/1.1"))
                .startsWith("HTTP/1.1 400")
                .contains("\r\n\r\n{\"type\"");
    }

    private void start(Duration bodyTimeout) {
        Endpoint count = Endpoint.of(
                "POST",
                "/v1/count",
                Scope.NONE,
                request -> Response.json(request.body().readAllBytes().length));
        Endpoint upload =
                Endpoint.of("POST", "/v1/upload", Scope.NONE, (Endpoint.UploadHandler) count.handler()::handle);
        Endpoint waiting = Endpoint.of("POST", "/v1/waiting", Scope.NONE, request -> {
            running.release();
            return release.join();
        });
        EndpointHandler handler = new EndpointHandler(
                List.of(
                        count,
                        upload,
                        waiting,
                        Endpoint.get("/v1/failing", Scope.NONE, EndpointHandlerTest::failAfterBytes)),
                exchange -> new Caller("", Scope.NONE, "127.0.0.1", null),
                new SingleNode(),
                (caller, client, endpoint, request, body, subject, problem) -> {},
                exchange -> exchange.setStatusCode(404),
                bodyTimeout);
        server = HttpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), handler);
    }

    @AfterEach
    void stop() {
        release.complete(Response.json(0));
        server.close();
    }

    private Socket send(String headers, int bytes) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.address().getPort());
        socket.setSoTimeout(10_000);
        OutputStream out = new BufferedOutputStream(socket.getOutputStream()); // The body arrives with the headers.
        out.write(
                ("POST /v1/count HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n" + headers + "\r\n")
                        .getBytes(StandardCharsets.ISO_8859_1));
        out.write(new byte[bytes]);
        out.flush();
        return socket;
    }

    private static String firstLine(Socket socket) throws IOException {
        InputStream in = socket.getInputStream();
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next >= ' '; next = in.read()) {
            line.append((char) next);
        }
        return line.toString();
    }

    @Test
    void bodyTimeoutClosesConnection() throws Exception {
        try (Socket slow = send("Content-Length: 1000\r\n", 10)) {
            long startNanos = System.nanoTime();
            assertThat(firstLine(slow)).isEmpty();
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(BODY_TIMEOUT.dividedBy(2));
        }
        try (Socket quick = send("Content-Length: 10\r\n", 10)) {
            assertThat(firstLine(quick)).isEqualTo("HTTP/1.1 200 OK");
        }
    }

    @Test
    void oversizedBodyIsRejectedBeforeItArrives() throws Exception {
        try (Socket large = send("Content-Length: 2000000\r\n", 10)) {
            assertThat(firstLine(large)).startsWith("HTTP/1.1 413");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1_100_000, 30_000_000})
    void clientThatSendsAnOversizedBodyBeforeItReadsGetsTheRefusal(int bytes) throws Exception {
        server.close();
        start(Duration.ofMinutes(1));
        try (Socket chunked = send("Transfer-Encoding: chunked\r\n", 0)) {
            OutputStream out = chunked.getOutputStream();
            out.write((Integer.toHexString(bytes) + "\r\n").getBytes(StandardCharsets.US_ASCII));
            out.write(new byte[bytes]);
            out.write("\r\n0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(firstLine(chunked)).startsWith("HTTP/1.1 413");
        }
        try (Socket announced = send("Content-Length: " + bytes + "\r\n", bytes)) {
            assertThat(firstLine(announced)).startsWith("HTTP/1.1 413");
        }
    }

    @Test
    void chunkedUploadMayExceedTheLimitOfOtherBodies() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.address().getPort() + "/v1/upload"))
                .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[3_000_000])))
                .build();
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            assertThat(client.send(request, BodyHandlers.ofString()).body()).isEqualTo("3000000");
        }
    }

    @Test
    void smallChunkedBodiesOfRunningRequestsLeaveRoomForOthers() throws Exception {
        server.close();
        start(Duration.ofMinutes(1));
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.address().getPort() + "/v1/waiting"))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[2])))
                .build();
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            try {
                for (int i = 0; i < 12; i++) {
                    var _ = client.sendAsync(request, BodyHandlers.discarding());
                    assertThat(running.tryAcquire(30, TimeUnit.SECONDS))
                            .as("request %d", i)
                            .isTrue();
                }
            } finally {
                release.complete(Response.json(0));
            }
        }
    }

    @Test
    void conflictingLengthHeadersAreRejected() throws Exception {
        try (Socket smuggler = send("Content-Length: 5\r\nTransfer-Encoding: chunked\r\n", 5)) {
            assertThat(firstLine(smuggler)).doesNotContain(" 200 ");
        }
    }

    @Test
    void slowBodiesOccupyNoThreads() throws Exception {
        server.close();
        start(Duration.ofMinutes(1));
        List<Socket> slow = new ArrayList<>();
        try {
            for (int i = 0; i < 50; i++) {
                slow.add(send("Content-Length: 1000\r\n", 10));
            }
            try (Socket quick = send("Content-Length: 10\r\n", 10)) {
                assertThat(firstLine(quick)).isEqualTo("HTTP/1.1 200 OK");
            }
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }
    }

    @Test
    void timedOutBodiesReleaseTheirMemory() throws Exception {
        server.close();
        start(Duration.ofMillis(30));
        for (int i = 0; i < 10; i++) {
            try (Socket slow = send("Content-Length: 1000000\r\n", 10)) {
                assertThat(firstLine(slow)).isEmpty();
            }
        }
    }

    @Test
    void largeHeadersAreRejected() throws Exception {
        try (Socket large = send("X-Padding: " + "x".repeat(17_000) + "\r\n", 0)) {
            assertThat(firstLine(large)).startsWith("HTTP/1.1 4");
        }
    }

    private record SingleNode() implements NodeRequests {
        @Override
        public NodeId localId() {
            return new NodeId("a");
        }

        @Override
        public Optional<NodeId> leader() {
            return Optional.of(localId());
        }

        @Override
        public Optional<NodeId> findMember(String node) {
            return Optional.empty();
        }

        @Override
        public List<NodeId> peerIds() {
            return List.of();
        }

        @Override
        public CompletionStage<ForwardedResponse> send(NodeId node, ForwardedRequest request) {
            return CompletableFuture.failedFuture(new IllegalStateException("there is no other node"));
        }
    }
}
