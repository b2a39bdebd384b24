package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.shareddb.api.admin.access.LocalClient;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Threads;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Manages a cluster only through its management API, including while a node is unresponsive. */
@OnFeatureCluster
class ClusterApiIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static TestCluster cluster;

    @BeforeAll
    static void start(TestCluster shared) {
        cluster = shared;
    }

    private record Response(int status, JsonNode body) {}

    private static Response send(int node, String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(uri(node, path))
                .timeout(Duration.ofSeconds(10))
                .header("Content-Type", "application/json")
                .method(
                        method,
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = ApiContract.sendLocally(HTTP, request);
        return new Response(response.statusCode(), JSON.readTree(response.body()));
    }

    private static URI uri(int node, String path) {
        return URI.create(cluster.node(node).url() + path);
    }

    private static JsonNode get(int node, String path) throws Exception {
        Response response = send(node, "GET", path, "");
        assertThat(response.status()).as(path + ": " + response.body()).isEqualTo(200);
        return response.body();
    }

    /** Waits until the operation finishes, and returns it as {@code node} reports it. */
    private static JsonNode awaitCompletion(int node, Response started) {
        assertThat(started.status()).as(started.body().toString()).isEqualTo(202);
        String id = started.body().path("operation").path("id").asText();
        return Poll.value(
                () -> "operation " + id + " ends",
                TIMEOUT,
                () -> Optional.of(get(node, "/v1/operations/" + id))
                        .filter(operation -> !operation.path("state").asText().equals("running")));
    }

    private static List<String> texts(JsonNode items) {
        List<String> texts = new ArrayList<>();
        items.forEach(item -> texts.add(item.path("text").asText()));
        return texts;
    }

    /** Collects the server-sent events of a node until it is closed. */
    private static final class EventCollector implements AutoCloseable {
        final List<String> lines = Collections.synchronizedList(new ArrayList<>());
        private final Stream<String> body;

        EventCollector(int node, String lastEventId) throws Exception {
            HttpRequest request = HttpRequest.newBuilder(uri(node, "/v1/events"))
                    .header("Accept", "text/event-stream")
                    .header("Last-Event-ID", lastEventId)
                    .build();
            body = LocalClient.send(HTTP, request, HttpResponse.BodyHandlers.ofLines())
                    .body();
            var _ = CompletableFuture.runAsync(() -> body.forEach(lines::add), Threads.PER_TASK);
        }

        void await(String text) {
            Poll.until(
                    () -> text + " appears in the event stream; " + lines,
                    TIMEOUT,
                    () -> List.copyOf(lines).stream().anyMatch(line -> line.contains(text)));
        }

        @Override
        public void close() {
            body.close();
        }
    }

    private static String nodeName(int node) {
        return "node" + (node + 1);
    }

    @Test
    void everyNodeReportsASwitchoverWithItsReason() throws Exception {
        cluster.awaitHealthy();
        int leader = cluster.leader().index();
        int successor = (leader + 1) % cluster.nodes().size();
        int third = (leader + 2) % cluster.nodes().size();
        String body = "{\"to\":\"" + nodeName(successor) + "\"}";
        Poll.until(
                "the preview allows the switchover",
                TIMEOUT,
                () -> send(third, "POST", "/v1/cluster/switchover?dryRun=true", body)
                        .body()
                        .path("allowed")
                        .asBoolean()); // A node learns of its peers' recovery with a short delay.
        assertThat(get(third, "/v1/cluster").path("leader").asText()).isEqualTo(nodeName(leader));

        try (EventCollector events = new EventCollector(leader, "")) {
            events.await("event:status");
            String idempotentPath = "/v1/cluster/switchover?Idempotency-Key=once";
            Response started = send(third, "POST", idempotentPath, body);
            assertThat(awaitCompletion(leader, started)
                            .path("result")
                            .path("leader")
                            .asText())
                    .isEqualTo(nodeName(successor));
            assertThat(send(third, "POST", idempotentPath, body).body().at("/operation/id"))
                    .isEqualTo(started.body().at("/operation/id"));
            assertThat(send(third, "POST", idempotentPath, body.replace("}", ",\"force\":true}"))
                            .status())
                    .as("another request with the same key")
                    .isEqualTo(422);
            events.await("\"kind\":\"switchover\"");
            events.await(nodeName(successor) + " became the leader (switchover from " + nodeName(leader) + ")");
        }
        for (TestNode node : cluster.nodes()) {
            JsonNode event = Poll.value(
                    () -> "every node has the event",
                    TIMEOUT,
                    () -> Optional.of(get(node.index(), "/v1/events?kind=leader")
                                    .path("items")
                                    .path(0))
                            .filter(newest -> newest.path("text")
                                    .asText()
                                    .startsWith(nodeName(successor) + " became the leader")));
            assertThat(event.path("votes"))
                    .as(event.toString())
                    .hasSize(3)
                    .allSatisfy(vote -> assertThat(vote.path("seq").asText()).matches("[0-9]+"));
            assertThat(get(node.index(), "/v1/cluster").path("leaderSince").asText())
                    .isNotEmpty();
        }
    }

    @Test
    void drainedNodeCanBeResumed() throws Exception {
        cluster.awaitHealthy();
        int leader = cluster.leader().index();
        int apiNode = cluster.follower().index();
        assertThat(awaitCompletion(apiNode, send(apiNode, "POST", "/v1/nodes/" + nodeName(leader) + "/drain", ""))
                        .path("state")
                        .asText())
                .isEqualTo("done");
        assertThat(get(apiNode, "/v1/cluster").path("health").path("sentence").asText())
                .contains(nodeName(leader) + " is drained");
        assertThat(send(apiNode, "POST", "/v1/nodes/" + nodeName(leader) + "/resume", "")
                        .body()
                        .path("state")
                        .asText())
                .isEqualTo("FOLLOWING");
    }

    @Test
    void settingTakesEffectOnAllNodesImmediately() throws Exception {
        int apiNode = cluster.follower().index();
        Response changed = send(apiNode, "PATCH", "/v1/settings", "{\"MAX_CONNECTIONS_PER_ADDRESS\": 1}");
        assertThat(changed.status()).as(changed.body().toString()).isEqualTo(200);
        assertThat(changed.body().path("missing")).isEmpty();
        for (TestNode node : cluster.nodes()) {
            try (Connection first = connectWithRetry(node.index())) {
                assertThat(first.isValid(1)).isTrue();
                assertThatThrownBy(() -> node.connect("").close()).isInstanceOf(SQLException.class);
            }
        }
        send(apiNode, "PATCH", "/v1/settings", "{\"MAX_CONNECTIONS_PER_ADDRESS\": null}");
        assertThat(send(apiNode, "PATCH", "/v1/settings", "{\"CLIENT_PORT\": 1}")
                        .status())
                .isEqualTo(409);
        for (JsonNode group : get(apiNode, "/v1/settings").path("groups")) {
            for (JsonNode setting : group.path("settings")) {
                boolean perNode = setting.path("name").asText().equals("NODE_NAME");
                assertThat(!perNode || setting.path("nodes").size() == 2)
                        .as(setting.toString())
                        .isTrue();
            }
        }
    }

    /** Connects with retries, because sessions of earlier tests may still be closing. */
    private static Connection connectWithRetry(int node) {
        return Poll.value(() -> "the node accepts a connection", TIMEOUT, () -> {
            try {
                return Optional.of(cluster.node(node).connect(""));
            } catch (SQLException e) {
                return Optional.empty();
            }
        });
    }

    @Test
    @ExpectedLog("was removed from the cluster")
    void addedNodeJoinsAndLeavesAgain() throws Exception {
        int apiNode = cluster.follower().index();
        String unusedAddress = "127.0.0.1:" + FreePorts.allocate(1);
        assertThat(send(apiNode, "POST", "/v1/nodes", "{\"address\":\"" + unusedAddress + "\"}")
                        .status())
                .isEqualTo(409);
        TestNode fourth = cluster.addNode()
                .set(Setting.PEERS, "")
                .set(Setting.DISCOVERY, "wait")
                .set(Setting.NODE_KIND, "witness")
                .start();
        String body = "{\"address\":\"127.0.0.1:" + fourth.clusterPort() + "\"}";
        Response started = Poll.value(
                () -> "the request to add the node is accepted",
                TIMEOUT,
                () -> Optional.of(send(apiNode, "POST", "/v1/nodes", body))
                        .filter(response -> response.status() == 202));
        assertThat(awaitCompletion(apiNode, started).path("result").path("node").asText())
                .isEqualTo("node4");
        assertThat(send(apiNode, "GET", "/v1/cluster", "").body().path("nodes"))
                .hasSize(4)
                .allMatch(node -> node.path("votes").asBoolean());
        Response removed = send(apiNode, "DELETE", "/v1/nodes/node4", "");
        assertThat(awaitCompletion(apiNode, removed).path("state").asText()).isEqualTo("done");
    }

    @Test
    void reseededNodeFollowsAgain() throws Exception {
        cluster.awaitHealthy();
        int node = cluster.follower().index();
        int leader = cluster.leader().index();
        assertThat(send(node, "POST", "/v1/nodes/" + nodeName(leader) + "/reseed", "")
                        .status())
                .isEqualTo(409);
        Response started = send(leader, "POST", "/v1/nodes/" + nodeName(node) + "/reseed", "");
        assertThat(awaitCompletion(leader, started).path("state").asText()).isEqualTo("done");
        Poll.until(
                "the event is recorded",
                TIMEOUT,
                () -> texts(get(leader, "/v1/events").path("items")).contains(nodeName(node) + " was reseeded"));
    }

    @Test
    void apiRespondsWhileANodeIsSuspendedAndTheNodeListsMissedEventsAfterARestart() throws Exception {
        cluster.awaitHealthy();
        int stopped = cluster.follower().index();
        int apiNode = cluster.leader().index();
        long operator = cluster.node(stopped).operatorPid();
        Processes.suspend(operator);
        try {
            Poll.until(
                    "the cluster's health reports the unreachable node",
                    TIMEOUT,
                    () -> get(apiNode, "/v1/cluster")
                            .path("health")
                            .path("sentence")
                            .asText()
                            .contains(nodeName(stopped) + " is unreachable"));
            for (String path : List.of(
                    "/v1/cluster",
                    "/v1/nodes",
                    "/v1/nodes/" + nodeName(stopped),
                    "/v1/events",
                    "/v1/operations",
                    "/v1/metrics?range=24h")) {
                get(apiNode, path); // The request must complete within ten seconds.
            }
            JsonNode preview = send(apiNode, "POST", "/v1/nodes/" + nodeName(stopped) + "/drain?dryRun=true", "")
                    .body();
            assertThat(preview.path("allowed").asBoolean(true)).isFalse();
            Poll.until(
                    "the event is recorded",
                    TIMEOUT,
                    () -> texts(get(apiNode, "/v1/events").path("items"))
                            .contains(nodeName(stopped) + " is unreachable"));
        } finally {
            Processes.kill(operator); // The supervisor restarts the operator.
        }
        Poll.until(
                "the restarted node has the event",
                TIMEOUT,
                () -> texts(get(stopped, "/v1/events").path("items")).contains(nodeName(stopped) + " is unreachable"));
    }
}
