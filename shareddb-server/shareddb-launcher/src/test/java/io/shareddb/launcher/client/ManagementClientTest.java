package io.shareddb.launcher.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ManagementClientTest {
    private static final String DEAD = "http://127.0.0.1:1";

    private static ManagementClient client(String... urls) {
        return new ManagementClient(
                Stream.of(urls).map(url -> new NodeAddress(url, "")).toList(), Optional.empty());
    }

    @Test
    void nextNodeIsAskedWhenOneIsDead() throws Exception {
        try (RecordedApi api = new RecordedApi().on("POST /v1/cluster/switchover", 200, "{\"leader\": \"node2\"}")) {
            JsonNode answer =
                    client(DEAD, api.url()).call(ApiRequest.change("POST", "/v1/cluster/switchover", List.of()));

            assertThat(answer.path("leader").asText()).isEqualTo("node2");
        }
    }

    @Test
    @SuppressWarnings("try") // The test closes the socket early, so that later connections are refused.
    void changeIsNotSentAgainAfterANodeMayHaveGotIt() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                RecordedApi api = new RecordedApi().on("GET /v1/cluster", 200, "{}")) {
            Thread hangsUp = new Thread(() -> hangUp(silent));
            hangsUp.start();
            ManagementClient client = client("http://127.0.0.1:" + silent.getLocalPort(), api.url());

            assertThatThrownBy(() -> client.call(ApiRequest.change("POST", "/v1/cluster/switchover", null)))
                    .isInstanceOf(UnreachableException.class)
                    .hasMessageContaining("may still take effect");
            assertThat(api.asked()).isEmpty();

            silent.close();
            hangsUp.join();
            assertThat(client.call(ApiRequest.get("/v1/cluster")).isObject()).isTrue();
        }
    }

    /** Accepts each connection, reads one byte, and closes the connection without a response. */
    private static void hangUp(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket client = server.accept()) {
                assertThat(client.getInputStream().read()).isPositive();
            } catch (IOException e) {
                return;
            }
        }
    }

    @Test
    void nodeThatDoesNotAnswerInTimeIsPassedOver() throws Exception {
        try (ServerSocket stopped = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                RecordedApi api = new RecordedApi().on("GET /v1/cluster", 200, "{\"name\": \"shop\"}")) {
            JsonNode answer = client("http://127.0.0.1:" + stopped.getLocalPort(), api.url())
                    .call(ApiRequest.get("/v1/cluster").within(Duration.ofMillis(300)));

            assertThat(answer.path("name").asText()).isEqualTo("shop");
        }
    }

    @Test
    void problemSaysWhatIsWrongAndWhatToDo() throws Exception {
        String problem = """
                {"status": 409, "code": "last-copy", "title": "Not now", "detail": "node2 is down", "remedy": "Start it."}
                """;
        try (RecordedApi api = new RecordedApi().on("DELETE /v1/nodes/node%201", 409, problem)) {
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
    void eventsGoOnWhereTheStreamBroke() throws Exception {
        String first = "id: 7\nevent: event\ndata: {\"text\": \"one\"}\n\n";
        String second = ": a comment\n\nid: 8\nevent: event\ndata: {\"text\":\ndata: \"two\"}\n\n";
        try (RecordedApi api =
                new RecordedApi().on("GET /v1/events", 200, first).on("GET /v1/events", 200, second)) {
            List<String> seen = new ArrayList<>();
            new EventStream(client(api.url()), "6").follow(new EventStream.Listener() {
                @Override
                public boolean event(String name, JsonNode data) {
                    seen.add(name + " " + data.path("text").asText());
                    return seen.size() < 3;
                }

                @Override
                public void interrupted(String reason) {
                    seen.add("interrupted");
                }
            });

            assertThat(seen).containsExactly("event one", "interrupted", "event two");
            assertThat(api.asked()).extracting(RecordedApi.Asked::lastEventId).containsExactly("6", "7");
        }
    }

    @Test
    void passwordsAndTokensAreNotSentInPlainTextToOtherMachines() {
        String token = NodeAddress.token("x");

        assertThatThrownBy(() -> new NodeAddress("http://10.0.0.1:8008", token)).hasMessageContaining("https");
        assertThat(new NodeAddress("https://10.0.0.1:8008/", token).url()).isEqualTo("https://10.0.0.1:8008");
        assertThat(new NodeAddress("http://127.0.0.1:8008", token)).hasToString("http://127.0.0.1:8008");
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:8008", "ftp://a", "http://", "a b"})
    void wrongAddressIsNamed(String url) {
        assertThatThrownBy(() -> new NodeAddress(url, ""))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(url + " (expected: ");
    }

    @Test
    void profileWithATokenIsForItsOwnerAlone(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("shop.properties");
        Files.writeString(file, "url = https://a:8008\ntoken = x\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertThatThrownBy(() -> Profile.read(file)).hasMessageContaining("chmod 600");

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        assertThat(Profile.read(file).value("token")).contains("x");

        Files.writeString(file, "passwort = x\n");
        assertThatThrownBy(() -> Profile.read(file)).hasMessageContaining("passwort (expected: ");
    }
}
