package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.testing.Threads;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests how the management API reports and terminates the sessions and statements of a three-node cluster. */
@OnFeatureCluster
class ActivityIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static TestCluster cluster;

    @BeforeAll
    static void start(TestCluster shared) throws IOException, SQLException {
        cluster = shared;

        try (Connection connection = cluster.node(0).connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE shop");
            statement.execute("CREATE TABLE shop.product (id INT PRIMARY KEY, price INT)");
            statement.execute("INSERT INTO shop.product VALUES (1, 10), (2, 20), (3, 30)");
        }
    }

    private static HttpResponse<String> send(int node, String method, String path)
            throws IOException, InterruptedException {
        return ApiContract.sendLocally(HTTP, request(node, method, path).build());
    }

    private static HttpRequest.Builder request(int node, String method, String path) {
        return HttpRequest.newBuilder(URI.create(cluster.node(node).url() + path))
                .timeout(Duration.ofSeconds(10))
                .method(method, HttpRequest.BodyPublishers.noBody());
    }

    /** Sends a request as the account {@code app}. */
    private static HttpResponse<String> sendAsApp(int node, String method, String path)
            throws IOException, InterruptedException {
        String login = Base64.getEncoder().encodeToString("app:x".getBytes(StandardCharsets.UTF_8));
        HttpRequest request = request(node, method, path)
                .header("Authorization", "Basic " + login)
                .build();
        return ApiContract.send(HTTP, request);
    }

    private static JsonNode get(int node, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = send(node, "GET", path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    private static Optional<JsonNode> find(JsonNode list, Predicate<JsonNode> condition) {
        return StreamSupport.stream(list.path("items").spliterator(), false)
                .filter(condition)
                .findFirst();
    }

    private static JsonNode awaitItem(int node, String path, Predicate<JsonNode> condition) {
        JsonNode[] last = new JsonNode[1];
        return Poll.value(() -> path + " returns the expected item; " + last[0], TIMEOUT, () -> {
            last[0] = get(node, path);
            return find(last[0], condition);
        });
    }

    private static Predicate<JsonNode> fieldContains(String field, String text) {
        return item -> item.path(field).asText().contains(text);
    }

    private static CompletableFuture<Void> executeAsync(int node, String sql) {
        return CompletableFuture.runAsync(
                () -> {
                    try (Connection connection = cluster.node(node).connect("shop");
                            Statement statement = connection.createStatement()) {
                        statement.execute(sql);
                    } catch (SQLException e) {
                        throw new CompletionException(e);
                    }
                },
                Threads.PER_TASK);
    }

    /**
     * The blocking client, the blocked client and the API client use different nodes. The leader's engine executes the
     * statements.
     */
    @Test
    void blockedSessionNamesItsBlockerWhichCanBeKilled() throws Exception {
        int leader = cluster.leader().index();
        int blocking = (leader + 1) % cluster.nodes().size();
        int blocked = (leader + 2) % cluster.nodes().size();
        try (Connection holder = cluster.node(blocking).connect("shop");
                Statement holderStatement = holder.createStatement()) {
            holder.setAutoCommit(false);
            holderStatement.execute("UPDATE product SET price = 11 WHERE id = 1");
            CompletableFuture<Void> blockedUpdate = executeAsync(blocked, "UPDATE product SET price = 12 WHERE id = 1");

            JsonNode waiting = awaitItem(leader, "/v1/sessions", fieldContains("state", "waiting for lock"));
            JsonNode idle = awaitItem(
                    leader,
                    "/v1/sessions",
                    fieldContains("id", waiting.path("blockedBy").asText("none"))
                            .and(item -> item.at("/transaction/rows").isNumber()));

            assertThat(waiting.path("statement").asText()).contains("price = 12");
            assertThat(waiting.path("node").asText()).isEqualTo("node" + (blocked + 1));
            assertThat(waiting.path("engineNode").asText()).isEqualTo("node" + (leader + 1));
            assertThat(idle.path("state").asText()).isEqualTo("idle in transaction");
            assertThat(idle.path("statement").asText()).contains("price = 11");
            assertThat(idle.path("transaction").path("rows").asInt()).isEqualTo(1);
            assertThat(idle.path("pinnedBy").toString()).contains("transaction");

            awaitItem(
                    leader,
                    "/v1/sessions",
                    item -> item.path("id").equals(waiting.path("id"))
                            // The engine is queried for the wait reason of long-running statements.
                            && item.path("seconds").asDouble() > 2.5);
            String path = "/v1/sessions/" + idle.path("id").asText();
            assertThat(send(blocked, "DELETE", path).statusCode()).isEqualTo(204);

            blockedUpdate.join();
            assertThatThrownBy(() -> holderStatement.execute("COMMIT")).isInstanceOf(SQLException.class);
        }
        JsonNode slow = awaitItem(leader, "/v1/statements/slow?range=1h", fieldContains("text", "price = 12"));
        assertThat(slow.path("reason").asText()).contains("for a lock held by root from");
    }

    @Test
    void statementCanBeKilledThroughAnyNode() throws Exception {
        int follower = cluster.follower().index();
        CompletableFuture<Void> sleepQuery = executeAsync(follower, "SELECT SLEEP(60), COUNT(*) FROM product");
        JsonNode running = awaitItem(cluster.leader().index(), "/v1/sessions", fieldContains("statement", "SLEEP(60)"));

        String path = "/v1/sessions/" + running.path("id").asText() + "/query";
        assertThat(send(cluster.leader().index(), "DELETE", path).statusCode()).isEqualTo(204);

        assertThat(sleepQuery.handle((done, failure) -> true)).succeedsWithin(Duration.ofSeconds(10));
        assertThat(send(0, "DELETE", "/v1/sessions/1").statusCode()).isEqualTo(404);
        assertThat(send(0, "DELETE", "/v1/sessions/x").statusCode()).isEqualTo(400);
    }

    @Test
    void statementsAreAggregatedAcrossNodesWithoutLiterals() throws Exception {
        for (TestNode node : cluster.nodes()) {
            executeAsync(node.index(), "SELECT id, 'secret' FROM product WHERE price > " + node.index())
                    .join();
        }
        JsonNode summary = awaitItem(
                0,
                "/v1/statements",
                fieldContains("text", "SELECT id, ? FROM")
                        .and(item ->
                                item.path("count").asInt() >= cluster.nodes().size()));
        assertThat(summary.path("text").asText()).isEqualTo("SELECT id, ? FROM product WHERE price > ?");
        assertThat(summary.path("count").asInt()).isEqualTo(cluster.nodes().size());
        assertThat(summary.path("rowsSent").asDouble()).isEqualTo(3);
        assertThat(summary.path("leaderShare").asDouble()).isLessThan(1);
        assertThat(summary.path("fullScanShare").asDouble()).isEqualTo(1);
        assertThat(send(0, "GET", "/v1/statements?range=1y").statusCode()).isEqualTo(400);
    }

    @Test
    void unprivilegedAccountSeesOnlyItsOwnSessions() throws Exception {
        int follower = cluster.follower().index();
        executeAsync(follower, "CREATE USER app IDENTIFIED BY 'x'").join();
        cluster.awaitApplied();
        try (Connection rootConnection = cluster.node(follower).connect("shop")) {
            assertThat(rootConnection.isValid(5)).isTrue();
            JsonNode rootSession = awaitItem(follower, "/v1/sessions", fieldContains("user", "root"));

            HttpResponse<String> appResponse = sendAsApp(follower, "GET", "/v1/sessions");
            assertThat(appResponse.statusCode()).as(appResponse.body()).isEqualTo(200);
            assertThat(appResponse.body()).doesNotContain("root");
            assertThat(sendAsApp(follower, "GET", "/v1/statements").statusCode())
                    .isEqualTo(403);
            String path = "/v1/sessions/" + rootSession.path("id").asText();
            assertThat(sendAsApp(cluster.leader().index(), "DELETE", path).statusCode())
                    .isEqualTo(403);
        }
        assertThat(get(follower, "/v1/statements").toString())
                .contains("IDENTIFIED BY ?")
                .doesNotContain("'x'");
    }

    @Test
    void unresponsiveNodeIsListedAsMissing() throws Exception {
        TestNode follower = cluster.follower();
        long pid = follower.operatorPid();
        Processes.suspend(pid);
        try {
            for (String path : new String[] {"/v1/sessions", "/v1/statements", "/v1/statements/slow"}) {
                Poll.until(
                        path + " lacks only the suspended node",
                        Duration.ofSeconds(30),
                        () -> get(cluster.leader().index(), path)
                                .path("missing")
                                .toString()
                                .equals("[\"" + follower.name() + "\"]"));
            }
        } finally {
            Processes.resume(pid);
        }
    }
}
