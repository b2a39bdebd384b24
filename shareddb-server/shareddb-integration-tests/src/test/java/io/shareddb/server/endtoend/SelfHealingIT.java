package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.log.io.Folders;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that nodes recover without an administrator after their files were damaged or lost, or after they were offline
 * for too long.
 */
@OnFaultCluster
class SelfHealingIT {
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(90);
    private static final int WRITERS = 3;

    private static TestCluster cluster;

    @BeforeAll
    static void start(TestCluster shared) {
        cluster = shared;
    }

    /** Keeps the reseeds of other tests small. */
    @AfterEach
    void dropLargeTable() throws SQLException {
        cluster.leader().execute("DROP DATABASE IF EXISTS load_test");
    }

    private interface Damage {
        void applyTo(int node) throws IOException;
    }

    /** Kills the nodes, damages their files, and restarts them. */
    private static void damageAndRestart(Damage damage, int... nodes) throws IOException {
        for (int node : nodes) {
            cluster.node(node).kill();
        }
        for (int node : nodes) {
            damage.applyTo(node);
        }
        cluster.startNodes();
    }

    private static String memberId(int node) {
        return cluster.node(node).status().path("memberId").asText();
    }

    private static String reason(int node) {
        return cluster.node(node).reason();
    }

    private static boolean isServing(int node) {
        String state = cluster.node(node).state();
        return state.equals("FOLLOWING") || state.equals("LEADING");
    }

    private static void awaitNewMemberId(int node, String formerId) {
        Poll.until(
                () -> "the node serves with a new id; " + cluster.describe(),
                RECOVERY_TIMEOUT,
                () -> !memberId(node).equals(formerId)
                        && isServing(node)
                        && cluster.node(node).status().path("votes").asBoolean());
        Poll.until(
                "the former log is deleted",
                RECOVERY_TIMEOUT,
                () -> !Files.exists(Layout.of(cluster.node(node)).retiredLog()));
    }

    /** Asserts that no acknowledged row is missing and that all engines hold the same data. */
    private static void assertRecovered(RowWriters writers) throws Exception {
        writers.awaitAcknowledged(50, RECOVERY_TIMEOUT);
        writers.stopAndVerify();
    }

    @Test
    @ExpectedLog("is damaged at offset")
    @Tag(Tags.NIGHTLY)
    void nodeWithADamagedLogRejoinsWithANewId() throws Exception {
        RowWriters writers = RowWriters.start(cluster, "damaged", WRITERS);
        try (writers) {
            writers.awaitAcknowledged(100, RECOVERY_TIMEOUT);
            int node = cluster.follower().index();
            String formerId = memberId(node);
            damageAndRestart(index -> DamagedFiles.flipBitInLog(Layout.of(cluster.node(index))), node);
            awaitNewMemberId(node, formerId);
            assertRecovered(writers);
        }
    }

    @Test
    @ExpectedLog("file 'term' is missing")
    void leaderThatLostItsLogRejoinsWithANewId() throws Exception {
        RowWriters writers = RowWriters.start(cluster, "gone", WRITERS);
        try (writers) {
            writers.awaitAcknowledged(100, RECOVERY_TIMEOUT);
            int node = cluster.leader().index();
            String formerId = memberId(node);
            damageAndRestart(
                    index -> Folders.delete(Layout.of(cluster.node(index)).log()), node);
            awaitNewMemberId(node, formerId);
            assertRecovered(writers);
        }
    }

    @Test
    @ExpectedLog("is damaged at offset")
    @Tag(Tags.NIGHTLY)
    void majorityWithDamagedLogsWaitsUntilTheFilesAreRestored() throws Exception {
        RowWriters writers = RowWriters.start(cluster, "majority", WRITERS);
        try (writers) {
            writers.awaitAcknowledged(100, RECOVERY_TIMEOUT);
            writers.stop();
            cluster.awaitHealthy();
            int[] nodes = {cluster.leader().index(), cluster.follower().index()};
            Path[] damaged = new Path[cluster.nodes().size()];
            List<String> formerIds = new ArrayList<>(List.of(memberId(nodes[0]), memberId(nodes[1])));
            damageAndRestart(
                    node -> {
                        List<Path> segments = DamagedFiles.segments(Layout.of(cluster.node(node)));
                        Path newest = segments.get(segments.size() - 1);
                        Files.copy(newest, backupPath(newest), StandardCopyOption.REPLACE_EXISTING);
                        damaged[node] = DamagedFiles.flipBitInLog(Layout.of(cluster.node(node)));
                    },
                    nodes);
            for (int node : nodes) {
                Poll.until(() -> "the node reports the damage; " + cluster.describe(), RECOVERY_TIMEOUT, () -> {
                    String reason = reason(node);
                    return cluster.node(node).state().equals("FAILED")
                            && reason.contains(damaged[node] + " is damaged at offset ")
                            && reason.contains("waiting for a leader");
                });
            }
            assertThat(List.of(memberId(nodes[0]), memberId(nodes[1]))).isEqualTo(formerIds);
            for (TestNode node : cluster.nodes()) {
                assertThat(node.httpStatus("/primary")).isNotEqualTo(200);
            }
            for (int node : nodes) {
                Path file = damaged[node];
                Files.copy(backupPath(file), file, StandardCopyOption.REPLACE_EXISTING);
                Processes.kill(cluster.node(node).operatorPid());
            }
            for (int i = 0; i < nodes.length; i++) {
                // The nodes have recorded the damage, so they rejoin one after the other.
                awaitNewMemberId(nodes[i], formerIds.get(i));
            }
            writers.stopAndVerify();
        }
    }

    private static Path backupPath(Path segment) {
        return segment.resolveSibling(segment.getFileName() + ".saved");
    }

    @Test
    @ExpectedLog("the engine failed to start")
    @Tag(Tags.NIGHTLY)
    void engineWithDamagedFilesIsReseeded() throws Exception {
        trimLogs(cluster.nodes()); // The node then needs a snapshot instead of a replay.
        RowWriters writers = RowWriters.start(cluster, "engine", WRITERS);
        try (writers) {
            writers.awaitAcknowledged(100, RECOVERY_TIMEOUT);
            int node = cluster.follower().index();
            String formerId = memberId(node);
            Path log = Layout.of(cluster.node(node)).operatorLog();
            int logLength = Files.readString(log).length();
            damageAndRestart(index -> DamagedFiles.truncateTablespace(Layout.of(cluster.node(index))), node);
            Poll.until(
                    () -> "the node reports that its engine failed to start; " + cluster.describe(),
                    RECOVERY_TIMEOUT,
                    () -> reason(node).contains("the engine failed to start"));
            Poll.until(() -> "the node follows again; " + cluster.describe(), RECOVERY_TIMEOUT, () -> isServing(node));
            assertThat(memberId(node)).isEqualTo(formerId);
            assertThat(Files.readString(log).substring(logLength)).contains("loaded: form=FILES");
            assertRecovered(writers);
        }
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void nodeThatWasOfflineForTooLongRejoinsWithANewId() throws Exception {
        TestNode suspended = cluster.follower();
        String formerId = memberId(suspended.index());
        long operator = suspended.operatorPid();
        Processes.suspend(operator);
        try {
            trimLogs(cluster.nodes().stream().filter(node -> node != suspended).toList());
        } finally {
            Processes.resume(operator);
        }
        awaitNewMemberId(suspended.index(), formerId);
        cluster.assertEnginesEqual();
    }

    /** Writes more than the logs retain, and waits until {@code nodes} have deleted all earlier entries. */
    private static void trimLogs(List<TestNode> nodes) throws Exception {
        TestNode leader = nodes.stream().filter(TestNode::isLeader).findFirst().orElseThrow();
        try (Connection connection = leader.connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE load_test");
            statement.execute("CREATE TABLE load_test.large (id INT PRIMARY KEY, v LONGBLOB)");
            // A suspended node will still receive the entries in its socket buffer, so a later segment must be
            // deleted too.
            write(connection, 0, 300);
            List<Path> written = DamagedFiles.segments(Layout.of(leader));
            // A segment's name is the zero-padded index of its first entry.
            Path lastReceivableSegment = written.get(written.size() - 1).getFileName();
            write(connection, 300, 1_800);
            for (TestNode node : nodes) {
                Poll.until(
                        () -> "old segments are deleted; " + cluster.describe(),
                        RECOVERY_TIMEOUT,
                        () -> DamagedFiles.segments(Layout.of(node))
                                        .get(0)
                                        .getFileName()
                                        .compareTo(lastReceivableSegment)
                                > 0);
            }
        }
    }

    private static void write(Connection connection, int from, int to) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO load_test.large VALUES (?, ?)")) {
            for (int id = from; id < to; id++) {
                insert.setInt(1, id);
                insert.setBytes(2, RandomBytes.of(15_000 + id));
                insert.executeUpdate();
            }
        }
    }
}
