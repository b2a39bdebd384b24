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
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Manages a cluster only through its management API, including while a node is unresponsive. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@OnFeatureCluster
class ClusterApiIT {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static TestCluster cluster;

    @BeforeAll
    static void start(TestCluster shared) {
        cluster = shared;
    }

    private record Answer(int status, JsonNode body) {}

    private static Answer ask(int node, String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(uri(node, path))
                .timeout(Duration.ofSeconds(10))
                .header("Content-Type", "application/json")
                .method(
                        method,
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> answer = ApiContract.sendLocally(HTTP, request);
        return new Answer(answer.statusCode(), JSON.readTree(answer.body()));
    }

    private static URI uri(int node, String path) {
        return URI.create(cluster.node(node).url() + path);
    }

    private static JsonNode get(int node, String path) throws Exception {
        Answer answer = ask(node, "GET", path, "");
        assertThat(answer.status()).as(path + ": " + answer.body()).isEqualTo(200);
        return answer.body();
    }

    /** Waits until the operation finishes, and returns it as {@code node} reports it. */
    private static JsonNode ended(int node, Answer started) {
        assertThat(started.status()).as(started.body().toString()).isEqualTo(202);
        String id = started.body().path("operation").path("id").asText();
        return Poll.value(() -> "operation " + id + " ends", LIMIT, () -> Optional.of(get(node, "/v1/operations/" + id))
                .filter(operation -> !operation.path("state").asText().equals("running")));
    }

    private static List<String> texts(JsonNode items) {
        List<String> texts = new ArrayList<>();
        items.forEach(item -> texts.add(item.path("text").asText()));
        return texts;
    }

    /** Collects the server-sent events of a node until it is closed. */
    private static final class Listener implements AutoCloseable {
        final List<String> lines = Collections.synchronizedList(new ArrayList<>());
        private final Stream<String> body;

        Listener(int node, String lastEventId) throws Exception {
            HttpRequest request = HttpRequest.newBuilder(uri(node, "/v1/events"))
                    .header("Accept", "text/event-stream")
                    .header("Last-Event-ID", lastEventId)
                    .build();
            body = LocalClient.send(HTTP, request, HttpResponse.BodyHandlers.ofLines())
                    .body();
            var unused = CompletableFuture.runAsync(() -> body.forEach(lines::add));
        }

        void await(String text) {
            Poll.until(() -> text + " is told; " + lines, LIMIT, () -> List.copyOf(lines).stream()
                    .anyMatch(line -> line.contains(text)));
        }

        @Override
        public void close() {
            body.close();
        }
    }

    private static String name(int node) {
        return "node" + (node + 1);
    }

    @Test
    void switchoverIsSeenAtEveryNodeWithItsReason() throws Exception {
        cluster.awaitHealthy();
        int leader = cluster.leader().index();
        int to = (leader + 1) % cluster.nodes().size();
        int third = (leader + 2) % cluster.nodes().size();
        String body = "{\"to\":\"" + name(to) + "\"}";
        Poll.until("the preview allows it", LIMIT, () -> ask(third, "POST", "/v1/cluster/switchover?dryRun=true", body)
                .body()
                .path("allowed")
                .asBoolean()); // // A node learns of its peers' recovery with a short delay.
        assertThat(get(third, "/v1/cluster").path("leader").asText()).isEqualTo(name(leader));

        try (Listener listener = new Listener(leader, "")) {
            listener.await("event:status");
            String once = "/v1/cluster/switchover?Idempotency-Key=once";
            Answer started = ask(third, "POST", once, body);
            assertThat(ended(leader, started).path("result").path("leader").asText())
                    .isEqualTo(name(to));
            assertThat(ask(third, "POST", once, body).body().at("/operation/id"))
                    .isEqualTo(started.body().at("/operation/id"));
            assertThat(ask(third, "POST", once, body.replace("}", ",\"force\":true}"))
                            .status())
                    .as("another request with the same key")
                    .isEqualTo(422);
            listener.await("\"kind\":\"switchover\"");
            listener.await(name(to) + " became the leader (switchover from " + name(leader) + ")");
        }
        for (TestNode node : cluster.nodes()) {
            JsonNode event = Poll.value(() -> "the event is at each node", LIMIT, () -> Optional.of(
                            get(node.index(), "/v1/events?kind=leader")
                                    .path("items")
                                    .path(0))
                    .filter(newest -> newest.path("text").asText().startsWith(name(to) + " became the leader")));
            assertThat(event.path("votes")).as(event.toString()).hasSize(3).allSatisfy(vote -> assertThat(
                            vote.path("seq").asText())
                    .matches("[0-9]+"));
            assertThat(get(node.index(), "/v1/cluster").path("leaderSince").asText())
                    .isNotEmpty();
        }
    }

    @Test
    void drainedNodeComesBack() throws Exception {
        cluster.awaitHealthy();
        int leader = cluster.leader().index();
        int asked = cluster.follower().index();
        assertThat(ended(asked, ask(asked, "POST", "/v1/nodes/" + name(leader) + "/drain", ""))
                        .path("state")
                        .asText())
                .isEqualTo("done");
        assertThat(get(asked, "/v1/cluster").path("health").path("sentence").asText())
                .contains(name(leader) + " is drained");
        assertThat(ask(asked, "POST", "/v1/nodes/" + name(leader) + "/resume", "")
                        .body()
                        .path("state")
                        .asText())
                .isEqualTo("FOLLOWING");
    }

    @Test
    void settingCountsOnAllNodesAtOnce() throws Exception {
        int asked = cluster.follower().index();
        Answer changed = ask(asked, "PATCH", "/v1/settings", "{\"MAX_CONNECTIONS_PER_ADDRESS\": 1}");
        assertThat(changed.status()).as(changed.body().toString()).isEqualTo(200);
        assertThat(changed.body().path("missing")).isEmpty();
        for (TestNode node : cluster.nodes()) {
            try (Connection first = firstConnection(node.index())) {
                assertThat(first.isValid(1)).isTrue();
                assertThatThrownBy(() -> node.connect("").close()).isInstanceOf(SQLException.class);
            }
        }
        ask(asked, "PATCH", "/v1/settings", "{\"MAX_CONNECTIONS_PER_ADDRESS\": null}");
        assertThat(ask(asked, "PATCH", "/v1/settings", "{\"CLIENT_PORT\": 1}").status())
                .isEqualTo(409);
        for (JsonNode group : get(asked, "/v1/settings").path("groups")) {
            for (JsonNode setting : group.path("settings")) {
                boolean own = setting.path("name").asText().equals("NODE_NAME");
                assertThat(!own || setting.path("nodes").size() == 2)
                        .as(setting.toString())
                        .isTrue();
            }
        }
    }

    /** Connects with retries, because sessions of earlier tests may still be closing. */
    private static Connection firstConnection(int node) {
        return Poll.value(() -> "there is room for one connection", LIMIT, () -> {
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
        int asked = cluster.follower().index();
        String unused = "127.0.0.1:" + FreePorts.block(1);
        assertThat(ask(asked, "POST", "/v1/nodes", "{\"address\":\"" + unused + "\"}")
                        .status())
                .isEqualTo(409);
        TestNode fourth = cluster.addNode()
                .set(Setting.PEERS, "")
                .set(Setting.DISCOVERY, "wait")
                .set(Setting.NODE_KIND, "witness")
                .start();
        String body = "{\"address\":\"127.0.0.1:" + fourth.apiPort() + "\"}";
        Answer started =
                Poll.value(() -> "it can be added", LIMIT, () -> Optional.of(ask(asked, "POST", "/v1/nodes", body))
                        .filter(answer -> answer.status() == 202));
        assertThat(ended(asked, started).path("result").path("node").asText()).isEqualTo("node4");
        Answer removed = ask(asked, "DELETE", "/v1/nodes/node4", "");
        assertThat(ended(asked, removed).path("state").asText()).isEqualTo("done");
    }

    @Test
    void reseededNodeFollowsAgain() throws Exception {
        cluster.awaitHealthy();
        int node = cluster.follower().index();
        int leader = cluster.leader().index();
        assertThat(ask(node, "POST", "/v1/nodes/" + name(leader) + "/reseed", "")
                        .status())
                .isEqualTo(409);
        Answer started = ask(leader, "POST", "/v1/nodes/" + name(node) + "/reseed", "");
        assertThat(ended(leader, started).path("state").asText()).isEqualTo("done");
        Poll.until("it is in the history", LIMIT, () -> texts(
                        get(leader, "/v1/events").path("items"))
                .contains(name(node) + " was reseeded"));
    }

    @Test
    @Order(Integer.MAX_VALUE) // // Runs last, so that other tests need not wait for the node to restart.
    void answersWhileANodeIsStoppedAndKnowsTheHistoryAfterARestart() throws Exception {
        cluster.awaitHealthy();
        int stopped = cluster.follower().index();
        int asked = cluster.leader().index();
        long operator = cluster.node(stopped).operatorPid();
        Processes.stop(operator);
        try {
            Poll.until("it is missed", LIMIT, () -> get(asked, "/v1/cluster")
                    .path("health")
                    .path("sentence")
                    .asText()
                    .contains(name(stopped) + " is unreachable"));
            for (String path : List.of(
                    "/v1/cluster",
                    "/v1/nodes",
                    "/v1/nodes/" + name(stopped),
                    "/v1/events",
                    "/v1/operations",
                    "/v1/metrics?range=24h")) {
                get(asked, path); // // The request must complete within ten seconds.
            }
            JsonNode preview = ask(asked, "POST", "/v1/nodes/" + name(stopped) + "/drain?dryRun=true", "")
                    .body();
            assertThat(preview.path("allowed").asBoolean(true)).isFalse();
            Poll.until("it is in the history", LIMIT, () -> texts(
                            get(asked, "/v1/events").path("items"))
                    .contains(name(stopped) + " is unreachable"));
        } finally {
            Processes.kill(operator); // // The supervisor restarts the operator.
        }
        Poll.until("it is back and knows what happened", LIMIT, () -> texts(
                        get(stopped, "/v1/events").path("items"))
                .contains(name(stopped) + " is unreachable"));
    }
}
