package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.ExpectedLog;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Starts copies of a node's directory beside the original, as the clone of a machine does. */
@ExpectedLog("was refused as a copy")
class CopiedNodeIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** The copy of the only voter wins its own election, and could then overwrite the replica's log. */
    @Test
    void copiesOfTheLeaderAreRefusedButNodesMaySwapAddresses() throws Exception {
        try (TestCluster cluster =
                TestCluster.builder().nodes(1).mode(NodeMode.PROCESS).start()) {
            TestNode leader = cluster.leader();
            String leaderPort = String.valueOf(leader.clusterPort());
            TestNode replica =
                    cluster.addNode().set(Setting.NODE_KIND, "replica").start();
            replicate(leader, replica, "before_copies");
            leader.stop();
            List<TestNode> copies = List.of(
                    copy(cluster, leader), copy(cluster, leader).set(Setting.ADVERTISE_CLUSTER_PORT, leaderPort));
            replicate(leader.start(), replica, "only_in_original");

            for (TestNode copy : copies) {
                copy.start()
                        .await(
                                "is refused",
                                status -> status.path("reason").asText().contains("refused as a copy"));
                assertThatThrownBy(() -> copy.execute("CREATE DATABASE leaked")).isInstanceOf(SQLException.class);
            }
            leader.await("warns", status -> status.path("reason").asText().contains("a copy of node1"));
            leader.kill();
            replicate(leader.start(), replica, "after_crash");
            copies.forEach(TestNode::stop);

            replica.stop();
            leader.stop();
            String replicaPort = String.valueOf(replica.clusterPort());
            for (TestNode node : List.of(leader, replica)) {
                node.set(Setting.CLUSTER_PORT, node.equals(leader) ? replicaPort : leaderPort)
                        .set(Setting.PEERS, "127.0.0.1:" + leaderPort + ",127.0.0.1:" + replicaPort)
                        .start();
            }
            replicate(leader, replica, "after_swap");
        }
    }

    private static TestNode copy(TestCluster cluster, TestNode original) throws Exception {
        TestNode copy = cluster.addNode();
        Process process = new ProcessBuilder(
                        "cp",
                        "-a",
                        original.directory().toString(),
                        copy.directory().toString())
                .start();
        assertThat(process.waitFor()).isZero();
        return copy;
    }

    private static void replicate(TestNode leader, TestNode replica, String database) throws SQLException {
        Poll.until("both nodes are ready", TIMEOUT, () -> leader.isReady() && replica.isReady());
        leader.execute("CREATE DATABASE " + database);
        long seq = leader.committedSeq();
        replica.await("has applied " + seq, status -> status.path("appliedSeq").asLong() >= seq);
    }
}
