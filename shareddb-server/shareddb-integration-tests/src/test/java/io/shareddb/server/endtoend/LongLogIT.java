package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.node.config.Setting;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import org.junit.jupiter.api.Test;

/** Tests that a node that joins a cluster with a long log receives a snapshot instead of the start of the log. */
class LongLogIT {
    /** The number of 4 MB rows. Together they exceed 64 MB, the largest log that a new node receives in full. */
    private static final int LARGE_ROWS = 22;

    @Test
    void newNodeReceivesASnapshotInsteadOfALongLog() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .nodes(1)
                .set(Setting.CLUSTER_TLS, "off")
                .set(Setting.HISTORY_RETENTION_SIZE, "512MB")
                .start()) {
            cluster.leader()
                    .execute(
                            "CREATE DATABASE load_test",
                            "CREATE TABLE load_test.large (id INT PRIMARY KEY, v LONGBLOB)");
            try (Connection connection = cluster.leader().connect("load_test");
                    PreparedStatement insert = connection.prepareStatement("INSERT INTO large VALUES (?, ?)")) {
                for (int i = 0; i < LARGE_ROWS; i++) {
                    insert.setInt(1, i);
                    insert.setBytes(2, RandomBytes.of(4_000_000 + i));
                    insert.executeUpdate();
                }
            }
            Path firstSegment = Path.of("00000000000000000001.segment");
            assertThat(Layout.of(cluster.node(0)).log().resolve(firstSegment)).exists();

            TestNode newNode = cluster.addNode().start();

            cluster.assertEnginesEqual();
            assertThat(Layout.of(newNode).log().resolve(firstSegment)).doesNotExist();
        }
    }
}
