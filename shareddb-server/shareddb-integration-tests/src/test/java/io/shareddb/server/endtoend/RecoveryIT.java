package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the permanent loss of two of three nodes while clients write. The survivor reports the lost quorum, is
 * recovered, and accepts new nodes.
 */
@ExpectedLog({"was left behind", "reports that this cluster was recovered"})
@Tag(Tags.FAULTS)
class RecoveryIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String ROWS_QUERY = "SELECT number FROM drill.numbers ORDER BY number";

    /**
     * Inserts rows until an insert fails.
     *
     * @return the numbers that were acknowledged
     */
    private static List<Integer> writeUntilFailure(TestNode node, Runnable fault) throws SQLException {
        List<Integer> acknowledged = new ArrayList<>();
        try (Connection connection = node.connect("drill");
                Statement statement = connection.createStatement()) {
            for (int number = 0; ; number++) {
                statement.executeUpdate("INSERT INTO numbers VALUES (" + number + ")");
                acknowledged.add(number);
                if (number == 200) {
                    fault.run();
                }
            }
        } catch (SQLException e) {
            return acknowledged;
        }
    }

    private static Set<Integer> rows(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            List<String> all = Engines.column(statement, ROWS_QUERY);
            assertThat(all).doesNotHaveDuplicates();
            return all.stream().map(Integer::valueOf).collect(Collectors.toCollection(HashSet::new));
        }
    }

    private Launcher.Outcome recover(TestNode survivor, String... extraArguments) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("cluster", "recover"));
        arguments.addAll(List.of(extraArguments));
        return Launcher.run(
                survivor.directory().resolveSibling("."), survivor.environment(), arguments.toArray(String[]::new));
    }

    @Test
    void survivorRecoversFromQuorumLossAndRefusesTheLostNodes() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .mode(NodeMode.PROCESS)
                .set(Setting.LEADER_TIMEOUT, "1s")
                .set(Setting.LEADER_WAIT, "4s")
                .set(Setting.CLIENT_TLS, "off")
                .start()) {
            loseQuorumAndRecover(cluster);
        }
    }

    private void loseQuorumAndRecover(TestCluster cluster) throws Exception {
        TestNode leader = cluster.leader();
        TestNode survivor = cluster.follower();
        List<TestNode> lost = LeaderlessAccess.othersInKillOrder(cluster, survivor);
        try (Connection connection = leader.connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE drill");
            statement.execute("CREATE TABLE drill.numbers (number INT PRIMARY KEY)");
        }
        List<Integer> acknowledged = writeUntilFailure(leader, () -> lost.forEach(TestNode::kill));
        assertThat(acknowledged).hasSizeGreaterThan(200);
        for (TestNode node : lost) {
            Files.move(node.directory(), cluster.directory().resolve("lost-" + node.name()));
        }

        assertReportsLostQuorum(survivor);
        LeaderlessAccess.assertOnlyTheLocalTokenAdministers(survivor, "root");
        String refused = recover(survivor, "--yes").output();
        assertThat(refused).contains("is in use by process", "Stop that node first");
        survivor.stop();
        Launcher.Outcome preview = recover(survivor);
        assertThat(preview.exitCode()).as(preview.output()).isZero();
        assertThat(preview.output())
                .contains("Chosen: " + survivor.name(), "Kept:", "Lost:", "unreachable", "Nothing was changed");
        Launcher.Outcome recovery = recover(survivor, "--yes");
        assertThat(recovery.exitCode()).as(recovery.output()).isZero();
        assertThat(recovery.output()).contains("Done: [" + survivor.name());
        String secondPreview = recover(survivor).output();
        assertThat(secondPreview).contains("no recovery is needed");

        survivor.start();
        cluster.awaitHealthy();
        try (Connection connection = survivor.connect("drill");
                Statement statement = connection.createStatement()) {
            Set<Integer> kept = rows(connection);
            // Only the last rows may be missing: those that the two lost nodes acknowledged without the survivor.
            int last = kept.stream().mapToInt(Integer::intValue).max().orElseThrow();
            assertThat(kept).hasSize(last + 1);
            assertThat(acknowledged.size() - kept.size())
                    .as("rows that only the lost nodes had")
                    .isLessThan(50);
            statement.executeUpdate("INSERT INTO numbers VALUES (100000)");
        }

        cluster.startNodes(); // The lost nodes start with empty directories on their former ports.
        cluster.awaitHealthy();
        try (Connection connection = lost.get(0).connect("drill");
                Statement statement = connection.createStatement()) {
            statement.executeUpdate("INSERT INTO numbers VALUES (100001)");
        }
        cluster.assertEnginesEqual();

        TestNode staleNode =
                cluster.addNode().set(Setting.NODE_NAME, lost.get(0).name());
        Files.move(cluster.directory().resolve("lost-" + staleNode.name()), staleNode.directory());
        staleNode.start();
        staleNode.await(
                "is rejected by the cluster",
                status -> status.path("state").asText().equals("FAILED")
                        && status.path("reason").asText().contains("was left behind"));
        assertThat(staleNode.status().path("reason").asText()).contains("empty its data directory");
        staleNode.stop();
        staleNode.start();
        staleNode.await(
                "remembers that it was left behind",
                status -> status.path("reason").asText().contains("was left behind"));
    }

    private static void assertReportsLostQuorum(TestNode survivor) throws Exception {
        String eventual = "SELECT /* shareddb: consistency=eventual */ COUNT(*) FROM numbers";
        try (Connection connection =
                        Poll.value(() -> "a connection", TIMEOUT, () -> Optional.of(survivor.connect("drill")));
                Statement statement = connection.createStatement()) {

            assertThatThrownBy(() -> statement.executeUpdate("INSERT INTO numbers VALUES (-1)"))
                    .hasMessageContaining("no leader");
            assertThatThrownBy(() -> statement.executeQuery("SELECT COUNT(*) FROM numbers"))
                    .hasMessageContaining("no leader");

            statement.execute("SET shareddb_consistency = node");
            Poll.until("reads are refused", TIMEOUT, () -> {
                try {
                    statement.executeQuery("SELECT COUNT(*) FROM numbers").close();
                    return false;
                } catch (SQLException e) {
                    assertThat(e.getMessage()).contains("no leader for", "STALE_READS");
                    return true;
                }
            });
            assertThat(Engines.column(statement, eventual)).isNotEmpty();
        }
        survivor.await(
                "reports the lost quorum",
                status -> status.path("reason").asText().contains("1 of 3 voters reachable"));
        Poll.until(
                "an event reports the lost quorum",
                TIMEOUT,
                () -> Launcher.run(survivor, "event", "list").output().contains("has lost its quorum"));
    }
}
