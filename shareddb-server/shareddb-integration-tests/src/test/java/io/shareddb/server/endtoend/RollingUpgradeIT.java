package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Upgrades a cluster from a previous build to this one, one node at a time, while clients read and write. Also
 * restores the backups of the previous build.
 *
 * <p>The system property {@code shareddb.previousLauncher} names the {@code shareddb-server.jar} of the previous build.
 * Without the property, {@code .ci/build-previous} chooses a revision and builds it.
 */
@Tag(Tags.CI)
@Tag(Tags.UPGRADE)
class RollingUpgradeIT {
    private static final Logger log = LoggerFactory.getLogger(RollingUpgradeIT.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int ROWS_PER_STEP = 200;
    private static final int READS_PER_STEP = 10;

    private static Path previousLauncher;
    private static Path currentLauncher;

    private final Set<TestNode> upgraded = ConcurrentHashMap.newKeySet();

    @BeforeAll
    static void findBothBuilds() throws IOException, InterruptedException {
        String given = System.getProperty("shareddb.previousLauncher", "");
        previousLauncher = Path.of(given.isEmpty() ? buildPrevious() : given).toRealPath();
        currentLauncher = Path.of(System.getProperty("shareddb.launcher")).toRealPath();
        assertThat(previousLauncher).as("the previous launcher").isNotEqualTo(currentLauncher);
    }

    private static String buildPrevious() throws IOException, InterruptedException {
        Process build = new ProcessBuilder(
                        Launcher.REPOSITORY.resolve(".ci/build-previous").toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertThat(build.waitFor()).as(output).isZero();
        return output.substring(output.lastIndexOf('\n') + 1);
    }

    @Test
    void noAcknowledgedRowIsLostOrMissedWhileEitherVersionLeads() throws Exception {
        try (TestCluster cluster = TestCluster.builder().mode(NodeMode.PROCESS).build()) {
            cluster.nodes().forEach(node -> node.useLauncher(previousLauncher));
            cluster.startNodes();
            cluster.awaitHealthy();
            TestNode last = cluster.leader();
            TestNode first = cluster.node((last.index() + 1) % 3);
            TestNode second = cluster.node((last.index() + 2) % 3);

            // The previous build may have a weaker default level, so its checked reads ask for strong.
            try (RowWriters writers = RowWriters.start(cluster, "upgrade", 6);
                    RowReaders readers = RowReaders.start(cluster, writers, upgraded::contains)) {
                workWithLeader(last, previousLauncher, writers, readers, "before");

                upgrade(cluster, first);
                workWithLeader(last, previousLauncher, writers, readers, "old_leads_one_new");
                writers.switchOver(first, TIMEOUT);
                workWithLeader(first, currentLauncher, writers, readers, "new_leads_two_old");

                upgrade(cluster, second);
                workWithLeader(first, currentLauncher, writers, readers, "new_leads_one_old");
                writers.switchOver(last, TIMEOUT);
                workWithLeader(last, previousLauncher, writers, readers, "old_leads_two_new");

                upgrade(cluster, last);
                workWithLeader(cluster.leader(), currentLauncher, writers, readers, "after");

                readers.stopAndVerify();
                writers.stopAndVerify();
                log.info("upgraded from {}: {}; {}", previousLauncher, writers, readers);
            }
        }
    }

    @Test
    @Tag(Tags.NIGHTLY)
    @Tag(Tags.COPIES)
    void backupsOfThePreviousBuildAreRestored() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .nodes(1)
                .mode(NodeMode.PROCESS)
                .set(Setting.BACKUP_KEY, "the passphrase of both builds")
                .build()) {
            TestNode node = cluster.node(0).useLauncher(previousLauncher);
            cluster.startNodes();
            cluster.awaitReady();
            BackupClient backups = new BackupClient(node.adminPort());
            node.execute(
                    "CREATE DATABASE shop",
                    "CREATE TABLE shop.items (id INT PRIMARY KEY, name VARCHAR(20)) CHARACTER SET utf8mb4",
                    "INSERT INTO shop.items VALUES (1, 'café'), (2, NULL)");
            JsonNode dump = backups.run("/v1/backups", "{'format':'sql'}");
            node.execute("INSERT INTO shop.items VALUES (3, 'tea')");
            JsonNode snapshot = backups.run("/v1/backups", "{'format':'snapshot'}");
            node.execute("DROP DATABASE shop");

            upgrade(cluster, node);

            backups.run(BackupClient.path(dump) + "/restore", "");
            assertThat(items(node)).containsExactly("1 café", "2 null");
            node.execute("DROP DATABASE shop");
            backups.run(BackupClient.path(snapshot) + "/restore", "");
            assertThat(items(node)).containsExactly("1 café", "2 null", "3 tea");
        }
    }

    @Test
    @Tag(Tags.NIGHTLY)
    @Tag(Tags.POSTGRESQL)
    void postgresDatabasesOfThePreviousBuildAreAdapted() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .set(Setting.ENGINE_FAMILY, "postgresql")
                .mode(NodeMode.PROCESS)
                .build()) {
            cluster.nodes().forEach(node -> node.useLauncher(previousLauncher));
            cluster.startNodes();
            cluster.awaitHealthy();
            TestNode last = cluster.leader();
            last.execute("CREATE DATABASE shop");

            for (TestNode node : cluster.nodes()) {
                if (node != last) {
                    upgrade(cluster, node);
                }
            }
            upgrade(cluster, last);

            Poll.until("the activity has addresses", TIMEOUT, () -> seesOwnAddress(last, "shop"));
            last.execute("CREATE DATABASE pristine TEMPLATE template0");
            assertThat(seesOwnAddress(last, "pristine")).isTrue();
        }
    }

    private static boolean seesOwnAddress(TestNode node, String database) throws SQLException {
        try (Connection connection = node.connect(database);
                Statement statement = connection.createStatement()) {
            return Engines.column(
                            statement,
                            "SELECT client_addr = inet_client_addr() FROM pg_stat_activity WHERE pid = pg_backend_pid()")
                    .contains("t");
        }
    }

    private static List<String> items(TestNode node) throws SQLException {
        List<String> items = new ArrayList<>();
        try (Connection connection = node.connect("shop");
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id, name FROM items ORDER BY id")) {
            while (rows.next()) {
                items.add(rows.getInt(1) + " " + rows.getString(2));
            }
        }
        return items;
    }

    private void upgrade(TestCluster cluster, TestNode node) throws IOException {
        assertRuns(node, previousLauncher);
        String id = node.status().required("id").asText();
        node.stop();
        upgraded.add(node);
        node.useLauncher(currentLauncher).start();
        cluster.awaitReady();
        assertRuns(node, currentLauncher);
        assertThat(node.status().required("id").asText())
                .as("the node keeps its identity and its Raft log")
                .isEqualTo(id);
    }

    /**
     * Commits a schema change and rows, and reads through every node, while {@code leader} leads with the given build.
     */
    private static void workWithLeader(
            TestNode leader, Path launcher, RowWriters writers, RowReaders readers, String step) throws SQLException {
        assertRuns(leader, launcher);
        leader.execute("CREATE TABLE load_test.step_" + step + " (id INT PRIMARY KEY)");
        writers.awaitAcknowledged(ROWS_PER_STEP, TIMEOUT);
        readers.awaitChecked(READS_PER_STEP, TIMEOUT);
        assertThat(leader.isLeader()).as("%s leads in step %s", leader, step).isTrue();
    }

    private static void assertRuns(TestNode node, Path launcher) {
        ProcessHandle operator = ProcessHandle.of(node.operatorPid()).orElseThrow();
        assertThat(operator.info().commandLine().orElseThrow()).contains("-jar " + launcher);
    }
}
