package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.sql.Jdbc;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.log.io.Folders;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import io.shareddb.testing.Threads;
import java.io.RandomAccessFile;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that an unhealthy node reports its state and, where possible, recovers without an administrator. */
@OnFaultCluster
class TruthfulHealthIT {
    private final TestCluster cluster;
    private final String table;

    TruthfulHealthIT(TestCluster cluster, TestDatabase database) throws SQLException {
        this.cluster = cluster;
        this.table = database.name() + ".t";
        cluster.leader().execute("CREATE TABLE " + table + " (id INT PRIMARY KEY)");
        cluster.awaitHealthy();
    }

    /** The locks stand for a long schema change, which all followers apply at the same time. */
    @Test
    @Tag(Tags.NIGHTLY)
    void busyFollowersAreReportedAndNeverCostMoreThanARestartOfTheLeader() throws Exception {
        TestNode leader = cluster.leader();
        List<TestNode> followers =
                cluster.nodes().stream().filter(node -> node != leader).toList();
        TestNode follower = followers.get(0);
        CompletableFuture<Void> stopped;
        try (Connection first = follower.connectEngine();
                Connection second = followers.get(1).connectEngine()) {
            Jdbc.execute(first, "LOCK TABLES " + table + " READ");
            Jdbc.execute(second, "LOCK TABLES " + table + " READ");
            leader.execute("INSERT INTO " + table + " VALUES (1)");
            leader.kill();
            leader.start();
            Poll.until("the former leader leads again", Duration.ofMinutes(1), leader::isLeader);

            stopped = CompletableFuture.runAsync(leader::stop, Threads.PER_TASK);
            leader.await(
                    "waits", status -> status.path("reason").asText().startsWith("stops when a successor is ready"));
            follower.await("is stalled", status -> status.path("state").asText().equals("STALLED"));
            assertThat(follower.reason()).contains("applier");
            Poll.until("the stalled follower is ready", Duration.ofSeconds(10), follower::isReady);
            follower.execute("INSERT INTO " + table + " VALUES (2)");
            try (Connection client = follower.connect("");
                    Statement statement = client.createStatement()) {
                assertThat(Engines.column(statement, "SELECT id FROM " + table)).containsExactly("1", "2");
            }
            assertThat(leader.send("GET", "/v1/cluster", "").body())
                    .contains("no follower could take over promptly")
                    .doesNotContain("without an outage");
            assertThat(leader.send("GET", "/metrics", "").body()).contains("shareddb_successors{takeover=\"ready\"} 0");
            assertThat(stopped).isNotDone();
        }
        stopped.get();
        follower.execute("INSERT INTO " + table + " VALUES (3)");
        leader.start();
        cluster.awaitHealthy();
    }

    @Test
    void leaderReseedsAfterItsEngineFilesAreDeleted() throws Exception {
        TestNode leader = cluster.leader();
        leader.execute("INSERT INTO " + table + " VALUES (1)");
        long engine = leader.enginePid();
        // The files vanish at once. Otherwise the node could start a new engine during the deletion.
        Folders.delete(Files.move(Layout.of(leader).data(), cluster.directory().resolve("deleted-data")));
        Poll.until("the engine is replaced", Duration.ofMinutes(1), () -> leader.enginePid() != engine);
        cluster.awaitHealthy();
        cluster.leader().execute("INSERT INTO " + table + " VALUES (2)");
    }

    /** Opening a named pipe blocks until it has a reader, so the probe sees what it would see on a frozen disk. */
    @Test
    @ExpectedLog("the disk of .* cannot be written") // The pipe cannot be synced once it has a reader.
    void leaderWhoseDiskHangsStepsDownAndForwardsItsClients() throws Exception {
        TestNode leader = cluster.leader();
        Path probe = Layout.of(leader).diskProbes().get(0);
        Path pipe = probe.resolveSibling("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        Files.move(pipe, probe, StandardCopyOption.ATOMIC_MOVE);
        try {
            leader.await("is fenced", status -> status.path("reason").asText().contains("its disk does not respond"));
            assertThat(leader.httpStatus("/primary")).isEqualTo(503);
            assertThat(leader.httpStatus("/readyz")).isEqualTo(503);

            assertThat(cluster.leader()).isNotSameAs(leader);
            leader.execute("INSERT INTO " + table + " VALUES (1)", "SELECT * FROM " + table);
        } finally {
            RandomAccessFile reader = new RandomAccessFile(probe.toFile(), "rw");
            Files.delete(probe);
            reader.close();
        }
        awaitSuccessfulProbe(probe); // The released probe fails, and its error must not appear in the next test.
        cluster.awaitHealthy();
    }

    /** Each probe writes the time. A second one proves that the first has ended. */
    private static void awaitSuccessfulProbe(Path probe) throws Exception {
        Duration timeout = Duration.ofMinutes(1);
        Poll.until("a probe writes", timeout, () -> probe.toFile().length() > 0);
        String first = Files.readString(probe);
        Poll.until(
                "the next probe writes", timeout, () -> !Files.readString(probe).equals(first));
    }

    @Test
    void startingNodeRefusesConnectionsUntilReady() throws Exception {
        TestNode follower = cluster.follower();
        follower.kill();
        follower.start();
        Poll.until("the follower's client port opens", Duration.ofMinutes(1), () -> {
            try (Socket socket = new Socket(follower.host(), follower.clientPort())) {
                return socket.isConnected();
            } catch (ConnectException e) {
                return false;
            }
        });
        assertThat(follower.state()).isNotIn("", "STARTING");
        follower.execute("INSERT INTO " + table + " VALUES (1)", "SELECT * FROM " + table);
        cluster.awaitHealthy();
    }
}
