package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.log.io.Folders;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests nodes that join a running cluster, change their address, lose their disk or are removed while clients write.
 */
@OnFeatureCluster
@ExpectedLog("was removed from the cluster")
@Tag(Tags.NIGHTLY)
class MembershipIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int WRITERS = 3;

    private final TestCluster cluster;

    MembershipIT(TestCluster cluster) {
        this.cluster = cluster;
    }

    /** Runs a command on a follower among the first three nodes, because an added node may have been removed. */
    private Launcher.Outcome runCli(String... arguments) throws Exception {
        return Launcher.run(cluster.node((cluster.leader().index() + 1) % 3), arguments);
    }

    /** Returns the nodes that the leader lists. */
    private List<JsonNode> listNodes() throws IOException, InterruptedException {
        List<JsonNode> nodes = new ArrayList<>();
        JsonMapper.builder()
                .build()
                .readTree(cluster.leader().send("GET", "/v1/cluster", "").body())
                .path("nodes")
                .forEach(nodes::add);
        return nodes;
    }

    private static void awaitFollowing(TestNode node, boolean votes) {
        Poll.until(() -> "the node is following, votes=" + votes + "; " + node.status(), TIMEOUT, () -> {
            JsonNode status = node.status();
            return status.path("state").asText().equals("FOLLOWING")
                    && status.path("votes").asBoolean(!votes) == votes
                    && status.path("committedSeq").asLong() > 0;
        });
    }

    private static void awaitRows(TestNode node, int count) {
        Poll.until("the node has the rows", TIMEOUT, () -> {
            try (Connection connection = node.connect("load_test");
                    Statement statement = connection.createStatement()) {
                return Engines.column(statement, "SELECT COUNT(*) >= " + count + " FROM members")
                        .equals(List.of("1"));
            }
        });
    }

    @Test
    void nodesJoinMoveAndAreRemovedWhileClientsWrite() throws Exception {
        RowWriters writers = RowWriters.start(cluster, "members", WRITERS);
        try (writers) {
            writers.awaitAcknowledged(300, TIMEOUT);
            TestNode fourth = cluster.addNode().start();
            TestNode replica = cluster.addNode()
                    .set(Setting.NODE_NAME, "replica1")
                    .set(Setting.NODE_KIND, "replica")
                    .start();
            awaitFollowing(fourth, true);
            awaitFollowing(replica, false);
            awaitRows(fourth, 300);
            awaitRows(replica, 300);
            assertThat(listNodes()).hasSize(5);

            fourth.stop();
            fourth.setPorts(FreePorts.allocate(4)).start();
            awaitFollowing(fourth, true);
            Poll.until(
                    "the leader knows the node's new address",
                    TIMEOUT,
                    () -> listNodes().stream()
                            .anyMatch(node -> node.path("name").asText().equals("node4")
                                    && fourth.url().endsWith(node.path("ui").asText())
                                    && node.path("state").asText().equals("FOLLOWING")));

            Launcher.Outcome removal = runCli("node", "remove", "--yes", "node4");
            assertThat(removal.exitCode()).as(removal.output()).isZero();
            assertThat(removal.output()).contains("node4 is removed");
            awaitRemoved(fourth);
            fourth.stop();
            fourth.setPorts(FreePorts.allocate(4)).start();
            awaitRemoved(fourth);
            assertThat(runCli("node", "remove", "--yes", "replica1").exitCode()).isZero();
            awaitRemoved(replica);
            // The list lags, because the leader polls its peers.
            Poll.until("three nodes are listed", TIMEOUT, () -> listNodes().size() == 3);
            fourth.stop();
            replica.stop();

            writers.awaitAcknowledged(100, TIMEOUT);
            writers.stopAndVerify();
        }
    }

    private static void awaitRemoved(TestNode node) {
        Poll.until(() -> "the node reports that it was removed; " + node.status(), TIMEOUT, () -> {
            JsonNode status = node.status();
            return status.path("state").asText().equals("FAILED")
                    && status.path("reason").asText().contains("was removed from the cluster");
        });
    }

    @Test
    void nodeThatLostItsDiskRejoinsWithANewIdAndRemovedLeaderStepsDown() throws Exception {
        RowWriters writers = RowWriters.start(cluster, "survivors", WRITERS);
        try (writers) {
            writers.awaitAcknowledged(300, TIMEOUT);
            TestNode lost = cluster.follower();
            String formerId = lost.status().path("memberId").asText();
            lost.kill();
            Folders.delete(lost.directory());
            lost.start();
            Poll.until(
                    () -> "the node rejoins with a new id; " + cluster.describe(),
                    TIMEOUT,
                    () -> !lost.status().path("memberId").asText().equals(formerId)
                            && lost.state().equals("FOLLOWING")
                            && lost.status().path("votes").asBoolean());
            assertThat(listNodes())
                    .hasSize(3)
                    .noneMatch(node -> node.path("memberId").asText().equals(formerId));
            writers.awaitAcknowledged(100, TIMEOUT);
            writers.stop();
            cluster.assertEnginesEqual();

            TestNode leader = cluster.leader();
            Launcher.Outcome removal = runCli("node", "remove", "--yes", leader.name());
            assertThat(removal.exitCode()).as(removal.output()).isZero();
            Poll.until(
                    () -> "the former leader reports that it was removed; " + cluster.describe(),
                    TIMEOUT,
                    () -> leader.reason().contains("was removed"));
            Poll.until(
                    () -> "two nodes remain; " + cluster.describe(),
                    TIMEOUT,
                    () -> listNodes().size() == 2);
            try (Connection connection = cluster.leader().connect("load_test");
                    Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO survivors (writer, number) VALUES (99, 1)");
            }
            leader.stop(); // The node must rejoin with an empty directory.
            Folders.delete(leader.directory());
        }
    }
}
