package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.log.tls.TestAuthority;
import io.shareddb.node.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that running nodes report an expiring certificate, and move to a new authority without a restart. */
class CertificateRotationIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String RENEWALS_DUE = "shareddb_certificate_renewals_due{role=\"leaf\",use=\"node\"} ";

    @TempDir
    Path directory;

    @Test
    void nodesWarnAndThenFollowARotationOfTheAuthority() throws Exception {
        TestAuthority old = new TestAuthority("Old CA", directory);
        TestAuthority next = new TestAuthority("New CA", directory);
        Path bundle = Files.writeString(directory.resolve("bundle.pem"), old.pem());
        try (TestCluster cluster = TestCluster.builder()
                .mode(NodeMode.PROCESS)
                .set(Setting.CLUSTER_TLS, "require")
                .set(Setting.CLUSTER_TLS_CA, bundle.toString())
                .build()) {
            for (TestNode node : cluster.nodes()) {
                TestAuthority.Files files = old.files(node.name(), Duration.ofDays(5));
                node.set(Setting.CLUSTER_TLS_CERT, files.certificate().toString())
                        .set(Setting.CLUSTER_TLS_KEY, files.key().toString());
            }
            cluster.startNodes();
            cluster.awaitHealthy();
            assertWarnings(cluster);

            Files.writeString(bundle, old.pem() + next.pem());
            awaitIssuers(cluster, "Old CA", "Self-signed", "Self-signed");
            for (TestNode node : cluster.nodes()) {
                next.files(node.name(), Duration.ofDays(365));
            }
            awaitIssuers(cluster, "New CA", "Self-signed", "Self-signed");
            Files.writeString(bundle, next.pem());
            awaitIssuers(cluster, "New CA", "Self-signed");
            assertThat(get(cluster.leader(), "/metrics")).contains(RENEWALS_DUE + "0");
            Poll.until(
                    "the warnings end", TIMEOUT, () -> !health(cluster.leader()).contains("certificate"));

            useNewConnections(cluster);
        }
    }

    private static void assertWarnings(TestCluster cluster) throws IOException {
        TestNode leader = cluster.leader();
        String warning = cluster.follower().name() + "'s certificate for other nodes expires at ";
        Poll.until("the leader's status warns", TIMEOUT, () -> health(leader).contains(warning));
        Poll.until(
                "the leader has the event",
                TIMEOUT,
                () -> get(leader, "/v1/events?kind=certificate").contains(warning));
        assertThat(get(leader, "/metrics")).contains(RENEWALS_DUE + "1");
    }

    /** The restarted node knows only the new authority, and needs every kind of connection to the running nodes. */
    private static void useNewConnections(TestCluster cluster) throws Exception {
        TestNode follower = cluster.follower();
        follower.stop();
        follower.start();
        cluster.awaitHealthy();
        follower.execute(
                "CREATE DATABASE rotation",
                "CREATE TABLE rotation.t (id INT PRIMARY KEY)",
                "INSERT INTO rotation.t VALUES (1)");
        TestNode leader = cluster.leader();
        assertThat(leader.send("POST", "/v1/nodes/" + follower.name() + "/reseed", "")
                        .statusCode())
                .isEqualTo(202);
        Poll.until(
                "the reseed ends",
                TIMEOUT,
                () -> get(leader, "/v1/events").contains(follower.name() + " was reseeded"));
        cluster.assertEnginesEqual();
    }

    /** Waits until the certificates that each node has loaded for its peers have these issuers. */
    private static void awaitIssuers(TestCluster cluster, String... issuers) {
        for (TestNode node : cluster.nodes()) {
            Poll.until(
                    node.name() + " has the issuers " + List.of(issuers),
                    TIMEOUT,
                    () -> json(node, "/v1/access").findParents("issuer").stream()
                            .filter(certificate ->
                                    certificate.path("name").asText().endsWith("for other nodes"))
                            .map(certificate -> certificate.path("issuer").asText())
                            .toList()
                            .equals(List.of(issuers)));
        }
    }

    private static String health(TestNode node) throws IOException {
        return json(node, "/v1/cluster").at("/health/sentence").asText();
    }

    private static JsonNode json(TestNode node, String path) throws IOException {
        return ClusterJson.mapper().readTree(get(node, path));
    }

    private static String get(TestNode node, String path) throws IOException {
        return node.send("GET", path, "").body();
    }
}
