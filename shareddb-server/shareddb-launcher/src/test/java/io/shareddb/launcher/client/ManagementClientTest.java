package io.shareddb.launcher.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ManagementClientTest {
    private static final ApiRequest EVENTS = ApiRequest.get("/v1/events");
    private static final String UNREACHABLE_URL = "http://127.0.0.1:1";

    private static ManagementClient client(String... urls) {
        return new ManagementClient(
                Stream.of(urls).map(url -> new NodeAddress(url, "")).toList(), Optional.empty());
    }

    @Test
    void triesTheNextNodeWhenOneIsUnreachable() throws Exception {
        try (StubApiServer api =
                new StubApiServer().on("POST /v1/cluster/switchover", 200, "{\"leader\": \"node2\"}")) {
            JsonNode response = client(UNREACHABLE_URL, api.url())
                    .call(ApiRequest.change("POST", "/v1/cluster/switchover", List.of()));

            assertThat(response.path("leader").asText()).isEqualTo("node2");
        }
    }

    @Test
    @SuppressWarnings("try") // The test closes the socket early, so that later connections are refused.
    void changeIsNotRetriedIfANodeMayHaveReceivedIt() throws Exception {
        try (ServerSocket closingServer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                StubApiServer api = new StubApiServer().on("GET /v1/cluster", 200, "{}")) {
            Thread acceptor = new Thread(() -> acceptAndClose(closingServer));
            acceptor.start();
            ManagementClient client = client("http://127.0.0.1:" + closingServer.getLocalPort(), api.url());

            assertThatThrownBy(() -> client.call(ApiRequest.change("POST", "/v1/cluster/switchover", null)))
                    .isInstanceOf(UnreachableException.class)
                    .hasMessageContaining("may still take effect");
            assertThat(api.recordedRequests()).isEmpty();

            closingServer.close();
            acceptor.join();
            assertThat(client.call(ApiRequest.get("/v1/cluster")).isObject()).isTrue();
        }
    }

    /** Accepts each connection, reads one byte, and closes the connection without a response. */
    private static void acceptAndClose(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket client = server.accept()) {
                assertThat(client.getInputStream().read()).isPositive();
            } catch (IOException e) {
                return;
            }
        }
    }

    @Test
    void nodeThatTimesOutIsSkipped() throws Exception {
        try (ServerSocket unresponsive = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                StubApiServer api = new StubApiServer().on("GET /v1/cluster", 200, "{\"name\": \"shop\"}")) {
            JsonNode response = client("http://127.0.0.1:" + unresponsive.getLocalPort(), api.url())
                    .call(ApiRequest.get("/v1/cluster").withTimeout(Duration.ofMillis(300)));

            assertThat(response.path("name").asText()).isEqualTo("shop");
        }
    }

    @Test
    void errorMessageContainsDetailAndRemedy() throws Exception {
        String problem = """
                {"status": 409, "code": "last-copy", "title": "Not now", "detail": "node2 is down", "remedy": "Start \
                it."}
                """;
        try (StubApiServer api = new StubApiServer().on("DELETE /v1/nodes/node%201", 409, problem)) {
            assertThatThrownBy(() -> client(api.url())
                            .call(ApiRequest.change("DELETE", "/v1/nodes/" + ApiRequest.encode("node 1"), null)))
                    .isInstanceOfSatisfying(ApiException.class, e -> {
                        assertThat(e.status()).isEqualTo(409);
                        assertThat(e.code()).isEqualTo("last-copy");
                    })
                    .hasMessage("Not now: node2 is down. Start it.");
        }
    }

    @Test
    void eventStreamResumesAfterTheLastEvent() throws Exception {
        String first = "id: 7\nevent: event\ndata: {\"text\": \"one\"}\n\n";
        String second = ": a comment\n\nid: 8\nevent: event\ndata: {\"text\":\ndata: \"two\"}\n\n";
        try (StubApiServer api =
                new StubApiServer().on("GET /v1/events", 200, first).on("GET /v1/events", 200, second)) {
            List<String> received = new ArrayList<>();
            new EventStream(client(api.url()), EVENTS, "6").follow(new EventStream.Listener() {
                @Override
                public boolean onEvent(String name, JsonNode data) {
                    received.add(name + " " + data.path("text").asText());
                    return received.size() < 3;
                }

                @Override
                public void onInterrupted(String reason) {
                    received.add("interrupted");
                }
            });

            assertThat(received).containsExactly("event one", "interrupted", "event two");
            assertThat(api.recordedRequests())
                    .extracting(StubApiServer.RecordedRequest::lastEventId)
                    .containsExactly("6", "7");
        }
    }

    @Test
    void eventStreamReportsAnInvalidEvent() throws Exception {
        try (StubApiServer api = new StubApiServer().on("GET /v1/events", 200, "data: {\n\n")) {
            assertFirstInterruption(api.url(), () -> {}, "the node sent an event that is not valid JSON");
        }
    }

    @Test
    void eventStreamReportsALostConnection() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CountDownLatch eventReceived = new CountDownLatch(1);
            FutureTask<Void> node = new FutureTask<>(() -> {
                try (Socket socket = server.accept()) {
                    String truncated = "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\ndata: {}\n\n";
                    socket.getOutputStream().write(truncated.getBytes(StandardCharsets.US_ASCII));
                    eventReceived.await();
                }
                return null;
            });
            new Thread(node).start();

            assertFirstInterruption(
                    "http://127.0.0.1:" + server.getLocalPort(),
                    eventReceived::countDown,
                    "the connection to the node was lost");
            node.get();
        }
    }

    private static void assertFirstInterruption(String url, Runnable onEvent, String expectedReason) {
        EventStream.Listener listener = new EventStream.Listener() {
            @Override
            public boolean onEvent(String name, JsonNode data) {
                onEvent.run();
                return true;
            }

            @Override
            public void onInterrupted(String reason) {
                throw new CancellationException(reason);
            }
        };
        assertThatThrownBy(() -> new EventStream(client(url), EVENTS, "").follow(listener))
                .isInstanceOf(CancellationException.class)
                .hasMessage(expectedReason);
    }

    @Test
    void passwordsAndTokensAreNotSentInPlainTextToOtherMachines() {
        String token = NodeAddress.bearerAuthorization("x");

        assertThatThrownBy(() -> new NodeAddress("http://10.0.0.1:8008", token)).hasMessageContaining("https");
        assertThat(new NodeAddress("https://10.0.0.1:8008/", token).url()).isEqualTo("https://10.0.0.1:8008");
        assertThat(new NodeAddress("http://127.0.0.1:8008", token)).hasToString("http://127.0.0.1:8008");
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:8008", "ftp://a", "http://", "a b"})
    void invalidUrlIsRejected(String url) {
        assertThatThrownBy(() -> new NodeAddress(url, ""))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(url + " (expected: ");
    }

    @Test
    void profileWithATokenMustBeReadableOnlyByItsOwner(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("shop.properties");
        Files.writeString(file, "url = https://a:8008\ntoken = x\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertThatThrownBy(() -> Profile.read(file)).hasMessageContaining("chmod 600");

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        assertThat(Profile.read(file).value("token")).contains("x");

        Files.writeString(file, "passwort = x\n");
        assertThatThrownBy(() -> Profile.read(file)).hasMessageContaining("passwort (expected: ");
    }

    @Test
    void roundNumberKeepsItsPlainForm() throws Exception {
        assertThat(ManagementClient.JSON.readTree("10.0").asText()).isEqualTo("10.0");
    }
}
