package io.shareddb.server.endtoend;

import io.shareddb.engine.mysql.managed.EngineBinaries;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.log.io.Folders;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a cluster on external MySQL 8 engines with default options. {@code .ci/install-tools compat} installs them. */
@Tag(Tags.COMPAT)
class MySql8IT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @ParameterizedTest
    @ValueSource(strings = {"mysqld-8.4", "mysqld-8.0"})
    void clusterSurvivesASwitchoverAndTheLossOfAllDataDirectories(String program, @TempDir Path directory)
            throws Exception {
        EngineBinaries binaries = EngineBinaries.find(program);
        Path data = ExternalServer.createTemplate(binaries, directory.resolve("template"));
        List<ExternalServer> engines = new ArrayList<>();
        try (TestCluster cluster = TestCluster.builder().build()) {
            for (TestNode node : cluster.nodes()) {
                ExternalServer engine = new ExternalServer(
                        binaries, data, directory.resolve(node.name()), FreePorts.allocate(1), List.of());
                engines.add(engine);
                engine.assignTo(node);
                engine.start();
            }
            cluster.startNodes();
            cluster.awaitHealthy();
            try (RowWriters writers = RowWriters.start(cluster, "mysql8", 1)) {
                writers.awaitAcknowledged(20, TIMEOUT);
                writers.switchOver(cluster.follower(), TIMEOUT);
                writers.awaitAcknowledged(20, TIMEOUT);
                for (TestNode node : cluster.nodes()) {
                    node.stop();
                    Folders.delete(node.directory());
                }
                cluster.startNodes();
                cluster.awaitReady();
                writers.awaitAcknowledged(20, TIMEOUT);
                writers.stopAndVerify();
            }
        } finally {
            engines.forEach(ExternalServer::close);
        }
    }
}
