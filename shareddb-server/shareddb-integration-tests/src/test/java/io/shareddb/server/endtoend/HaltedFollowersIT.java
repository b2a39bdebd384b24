package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.log.io.Folders;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the guide for a lost leader whose last transactions no follower can apply. */
@ExpectedLog({"the applier stopped", "must be reseeded", "was left behind", "reports that this cluster was recovered"})
@Tag(Tags.FAULTS)
class HaltedFollowersIT {
    private static final String READ = "SELECT /* shareddb: consistency=eventual */ id FROM shop.t ORDER BY id";

    @Test
    void followersKeepTheirDataAndOneContinuesAtTheStatedCost() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .mode(NodeMode.PROCESS)
                .set(Setting.CLIENT_TLS, "off")
                .start()) {
            cluster.leader().execute("CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY)");
            TestNode survivor = cluster.leader(); // Its engine also has transactions of its own.
            TestNode leader = cluster.switchover();
            cluster.awaitHealthy();
            List<TestNode> followers =
                    cluster.nodes().stream().filter(node -> node != leader).toList();
            for (TestNode follower : followers) {
                insertConflictingRow(follower);
            }
            leader.execute(
                    "INSERT INTO shop.t VALUES (1)", "INSERT INTO shop.t VALUES (2)", "INSERT INTO shop.t VALUES (3)");
            // The followers cannot read this definition, so they send reads to a leader if they know one.
            leader.execute("CREATE VIEW shop.v AS SELECT 1");
            long acknowledged = leader.committedSeq();
            leader.kill();
            for (TestNode follower : followers) {
                follower.await("halts", status -> status.path("reason").asText().contains("keeps its data"));
                assertThat(rows(follower)).containsExactly("1", "2");
            }
            long applied = survivor.status().path("appliedSeq").asLong();
            assertThat(run(survivor, "status")).contains("Start the former leader");
            assertThat(run(survivor, "transaction", "show", String.valueOf(applied + 1)))
                    .contains("shop.t");

            survivor.stop();
            assertThat(run(survivor, "cluster", "recover", "--discard-unapplied", "--yes"))
                    .contains("must be stopped first");
            followers.forEach(TestNode::stop);
            String report = run(survivor, "cluster", "recover", "--discard-unapplied", "--yes");
            Matcher lost = Pattern.compile("(?s)LOST: +Transactions (\\d+) to (\\d+).*Done:")
                    .matcher(report);
            assertThat(lost.find()).as(report).isTrue();
            assertThat(Long.parseLong(lost.group(1))).isEqualTo(applied + 1);
            assertThat(Long.parseLong(lost.group(2))).isGreaterThanOrEqualTo(acknowledged);
            survivor.start();
            cluster.awaitHealthy();
            survivor.execute("INSERT INTO shop.t VALUES (4)");
            assertThat(rows(survivor)).containsExactly("1", "2", "4");

            leader.start();
            leader.await("is refused", status -> status.path("reason").asText().contains("was left behind"));
            leader.stop();
            Folders.delete(leader.directory());
            leader.start();
            cluster.awaitHealthy();
            cluster.assertEnginesEqual();
        }
    }

    private static void insertConflictingRow(TestNode follower) throws SQLException {
        try (Connection engine = follower.connectEngine();
                Statement statement = engine.createStatement()) {
            statement.execute("SET GLOBAL read_only = 0, SESSION sql_log_bin = 0");
            statement.execute("INSERT INTO shop.t VALUES (2)");
        }
    }

    private static List<String> rows(TestNode node) throws SQLException {
        try (Connection client = node.connect("");
                Statement statement = client.createStatement()) {
            return Engines.column(statement, READ);
        }
    }

    private static String run(TestNode node, String... arguments) throws Exception {
        return Launcher.run(node.directory().resolveSibling("."), node.environment(), arguments)
                .output();
    }
}
