package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.FileTrees;
import io.shareddb.junit.internal.Poll;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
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

    @Test
    void followerWithABlockedApplierIsNotReady() throws Exception {
        TestNode follower = cluster.follower();
        try (Connection direct = follower.connectEngine();
                Statement statement = direct.createStatement()) {
            statement.execute("LOCK TABLES " + table + " READ");
            cluster.leader().execute("INSERT INTO " + table + " VALUES (1)");
            follower.await("is stalled", status -> status.path("state").asText().equals("STALLED"));
            assertThat(follower.reason()).contains("applier");
            assertThat(follower.isReady()).isFalse();
        }
        cluster.awaitHealthy();
    }

    @Test
    void leaderReseedsAfterItsEngineFilesAreDeleted() throws Exception {
        TestNode leader = cluster.leader();
        leader.execute("INSERT INTO " + table + " VALUES (1)");
        long engine = leader.enginePid();
        // The files vanish at once. Otherwise the node could start a new engine during the deletion.
        FileTrees.delete(
                Files.move(Layout.of(leader).data(), cluster.directory().resolve("deleted-data")));
        Poll.until("the engine is replaced", Duration.ofMinutes(1), () -> leader.enginePid() != engine);
        cluster.awaitHealthy();
        cluster.leader().execute("INSERT INTO " + table + " VALUES (2)");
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
