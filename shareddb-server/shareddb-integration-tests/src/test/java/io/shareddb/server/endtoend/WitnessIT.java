package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.MySqlContent;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.Tags;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a cluster of two nodes and a witness, which has no engine. The loss of either node must not lose an
 * acknowledged write.
 */
@Tag(Tags.FAULTS)
class WitnessIT {

    private static boolean isLeading(JsonNode status) {
        return status.path("state").asText().equals("LEADING");
    }

    private static boolean isFollowing(JsonNode status) {
        return status.path("state").asText().equals("FOLLOWING");
    }

    private static void insert(TestNode node, int from, int count) throws SQLException {
        try (Connection connection = node.connect("pair");
                Statement statement = connection.createStatement()) {
            for (int number = from; number < from + count; number++) {
                assertThat(statement.executeUpdate("INSERT INTO numbers VALUES (" + number + ")"))
                        .isEqualTo(1);
            }
        }
    }

    private static void assertRows(TestNode node, int count) throws SQLException {
        try (Connection connection = node.connect("pair");
                Statement statement = connection.createStatement()) {
            assertThat(Engines.column(statement, "SELECT COUNT(*), MIN(number), MAX(number) FROM numbers"))
                    .as("rows seen through " + node.name())
                    .containsExactly(String.valueOf(count));
        }
    }

    @Test
    void clusterWithAWitnessSurvivesTheLossOfEitherNode() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .mode(NodeMode.PROCESS)
                .set(Setting.LEADER_TIMEOUT, "1s")
                .set(Setting.CLIENT_TLS, "off")
                .set(Setting.CLUSTER_TLS, "off")
                .build()) {
            cluster.node(2).set(Setting.NODE_KIND, "witness").set(Setting.ENGINE_CACHE, "/nonexistent");
            cluster.startNodes();
            killEachNodeInTurn(cluster.node(0), cluster.node(1), cluster.node(2));
        }
    }

    private static void killEachNodeInTurn(TestNode firstNode, TestNode secondNode, TestNode witness) throws Exception {
        witness.await(
                "follows", status -> isFollowing(status) && status.path("votes").asBoolean());
        assertThat(witness.status().path("role").asText()).isEqualTo("witness");
        assertThat(witness.status().path("kind").asText()).isEqualTo("witness");
        firstNode.await("leads or follows", status -> isLeading(status) || isFollowing(status));
        secondNode.await("leads or follows", status -> isLeading(status) || isFollowing(status));
        try (Connection connection = witness.connect("");
                Statement statement = connection.createStatement()) { // The witness forwards all statements.
            statement.execute("CREATE DATABASE pair");
            statement.execute("CREATE TABLE pair.numbers (number INT PRIMARY KEY)");
        }
        insert(witness, 0, 50);
        assertRows(witness, 50);
        assertThat(Files.exists(Layout.of(witness).data()))
                .as("an engine's files")
                .isFalse();

        TestNode leader = isLeading(firstNode.status()) ? firstNode : secondNode;
        TestNode other = leader == firstNode ? secondNode : firstNode;
        leader.kill();
        other.await("leads", WitnessIT::isLeading);
        insert(witness, 50, 50);
        assertRows(other, 100);

        // Only the witness and the leader receive the next writes, and then that leader is killed.
        leader.start();
        leader.await(
                "follows",
                status -> isFollowing(status) && status.path("appliedSeq").asLong() >= 102);
        leader.kill();
        insert(other, 100, 100);
        other.kill();
        leader.start();
        leader.await("leads", WitnessIT::isLeading);
        assertThat(witness.status().path("state").asText()).isEqualTo("FOLLOWING");
        assertRows(leader, 200);
        assertRows(witness, 200);
        insert(witness, 200, 10);

        other.start();
        other.await(
                "follows",
                status -> isFollowing(status) && status.path("appliedSeq").asLong() >= 212);
        try (Connection first = leader.connectEngine();
                Connection second = other.connectEngine()) {
            assertThat(MySqlContent.read(first))
                    .isEqualTo(MySqlContent.read(second))
                    .containsKey("table `pair`.`numbers`");
        }
        String log = Files.readString(Layout.of(witness).operatorLog());
        assertThat(log)
                .as("the witness was elected because its log was the longest")
                .contains("transfers leadership to");
    }
}
