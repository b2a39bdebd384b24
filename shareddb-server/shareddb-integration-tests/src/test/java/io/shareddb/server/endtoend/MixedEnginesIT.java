package io.shareddb.server.endtoend;

import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.Tags;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that engines of different products or series cannot be in one cluster. */
@Tag(Tags.MYSQL)
class MixedEnginesIT {
    private static final String MARIADB = EngineUnderTest.packaged().describe();
    private static final String MYSQL = EngineUnderTest.binaries().describe();

    @Test
    void incompatibleEnginesFormNoCluster() throws Exception {
        try (TestCluster cluster = TestCluster.builder().nodes(2).build()) {
            cluster.node(0).set(Setting.ENGINE_BINARY, "");
            cluster.startNodes();
            for (TestNode node : cluster.nodes()) {
                awaitReason(node, "the engines are incompatible: node1 has " + MARIADB + ", node2 has " + MYSQL);
            }
        }
    }

    @Test
    void nodeWithAnIncompatibleEngineCannotJoin() throws Exception {
        try (TestCluster cluster = TestCluster.builder().nodes(1).build()) {
            cluster.node(0).set(Setting.ENGINE_BINARY, "").start();
            cluster.awaitHealthy();
            awaitReason(cluster.addNode().start(), "its engine is " + MYSQL + ", but the cluster uses " + MARIADB);
        }
    }

    private static void awaitReason(TestNode node, String reason) {
        node.await("says: " + reason, status -> status.path("reason").asText().contains(reason));
    }
}
