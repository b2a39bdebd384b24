package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.log.io.Folders;
import io.shareddb.node.config.Setting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests operators that are recreated without their data directories while their external engines keep running. */
class RecreatedOperatorIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    static Path sharedDirectory;

    @SuppressWarnings("NullAway.Init") // Initialized in @BeforeAll.
    private static Path template;

    private List<ExternalServer> engines = List.of();

    @BeforeAll
    static void createTemplate() throws InterruptedException, SQLException {
        template = ExternalServer.createTemplate(EngineUnderTest.binaries(), sharedDirectory.resolve("template"));
    }

    @AfterEach
    void stopEngines() {
        engines.forEach(ExternalServer::close);
    }

    @Test
    void clusterOfOneAdoptsItsEngineAgainAndSkipsTheInitialScripts(@TempDir Path scripts) throws Exception {
        Files.writeString(
                scripts.resolve("shop.sql"), "CREATE DATABASE shop; CREATE TABLE shop.t (id INT PRIMARY KEY);");
        try (TestCluster cluster = TestCluster.builder()
                .nodes(1)
                .set(Setting.INIT_SQL_DIR, scripts.toString())
                .build()) {
            start(cluster);
            TestNode node = cluster.node(0);
            node.execute("INSERT INTO shop.t VALUES (1)");

            stopAndWipe(node);
            node.start();
            cluster.awaitHealthy();
            node.execute("INSERT INTO shop.t VALUES (2)");

            try (Connection connection = node.connect("");
                    Statement statement = connection.createStatement()) {
                assertThat(Engines.column(statement, "SELECT id FROM shop.t ORDER BY id"))
                        .containsExactly("1", "2");
            }
        }
    }

    @Test
    void noCommitIsLostWhenOperatorsAreRecreatedInTurnAndThenTogether() throws Exception {
        try (TestCluster cluster = TestCluster.builder().build()) {
            start(cluster);
            try (RowWriters writers = RowWriters.start(cluster, "recreated", 1)) {
                for (TestNode node : cluster.nodes()) {
                    writers.awaitAcknowledged(20, TIMEOUT);
                    stopAndWipe(node);
                    node.setPorts(FreePorts.allocate(4)); // The leader cannot recognize the node by its address.
                    node.set(Setting.PEERS, peers(cluster));
                    node.start();
                    Poll.until(() -> "/readyz of " + cluster.describe(), TIMEOUT, node::isReady);
                    assertThat(node.status().path("votes").asBoolean()).isTrue();
                }
                cluster.awaitReady();
                awaitThreeRecordedVoters();

                TestNode lagging = cluster.follower();
                stopAndWipe(lagging);
                writers.awaitAcknowledged(20, TIMEOUT);
                cluster.nodes().stream()
                        .filter(node -> !node.equals(lagging))
                        .toList()
                        .forEach(RecreatedOperatorIT::stopAndWipe);
                cluster.nodes().forEach(node -> node.set(Setting.PEERS, peers(cluster)));
                cluster.startNodes();
                cluster.awaitReady();

                writers.awaitAcknowledged(20, TIMEOUT);
                writers.stopAndVerify();
            }
        }
    }

    private void start(TestCluster cluster) throws IOException {
        engines = ExternalServer.forEachNode(
                cluster, template, ExternalServer.documentedOptions(EngineUnderTest.binaries()));
        for (ExternalServer engine : engines) {
            engine.start();
        }
        cluster.startNodes();
        cluster.awaitHealthy();
    }

    private static String peers(TestCluster cluster) {
        return cluster.nodes().stream()
                .map(node -> node.host() + ":" + node.clusterPort())
                .collect(Collectors.joining(","));
    }

    private static void stopAndWipe(TestNode node) {
        node.stop();
        try {
            Folders.delete(node.directory());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitThreeRecordedVoters() {
        Poll.until("every engine lists the three new voters", TIMEOUT, () -> {
            Set<String> voterLists = new HashSet<>();
            Set<String> nodeIds = new TreeSet<>();
            for (ExternalServer engine : engines) {
                try (Connection connection = engine.connect();
                        Statement statement = connection.createStatement()) {
                    voterLists.addAll(Engines.column(statement, "SELECT voters FROM mysql.shareddb_node"));
                    nodeIds.addAll(Engines.column(statement, "SELECT node_id FROM mysql.shareddb_node"));
                }
            }
            return voterLists.equals(Set.of(String.join(",", nodeIds)));
        });
    }
}
