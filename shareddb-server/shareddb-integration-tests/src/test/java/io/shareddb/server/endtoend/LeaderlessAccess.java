package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;

/** Checks the access to the API of a node that has lost its quorum. */
public final class LeaderlessAccess {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private LeaderlessAccess() {}

    /**
     * Returns all nodes but {@code survivor}, with the leader last. If they are killed in this order, the survivor
     * cannot win an election in between, and be left with a failed promotion and an engine that serves no reads.
     */
    public static List<TestNode> othersInKillOrder(TestCluster cluster, TestNode survivor) {
        TestNode leader = cluster.leader();
        return cluster.nodes().stream()
                .filter(node -> node != survivor)
                .sorted(Comparator.comparing(node -> node == leader))
                .toList();
    }

    /** Asserts that the administrator {@code user} may only read, and that the node's machine keeps all rights. */
    public static void assertOnlyTheLocalTokenAdministers(TestNode node, String user) throws Exception {
        String diagnostics = "/v1/nodes/" + node.name() + "/diagnostics";
        node.await("has no leader", status -> status.path("reason").asText().contains("no leader"));
        Poll.until(
                "the password grants the read scope",
                Duration.ofSeconds(60),
                () -> get(node, "/v1/login", user).body().contains("\"scope\":\"read\""));
        assertThat(get(node, "/v1/cluster", user).statusCode()).isEqualTo(200);
        assertThat(get(node, diagnostics, user).body()).contains("login-unconfirmed");
        assertThat(node.send("GET", diagnostics, "").statusCode()).isEqualTo(200);
    }

    private static HttpResponse<String> get(TestNode node, String path, String user) throws Exception {
        byte[] login = (user + ":" + TestCluster.DEFAULT_PASSWORD).getBytes(StandardCharsets.UTF_8);
        return ApiContract.send(
                HTTP,
                HttpRequest.newBuilder(URI.create(node.url() + path))
                        .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login))
                        .build());
    }
}
