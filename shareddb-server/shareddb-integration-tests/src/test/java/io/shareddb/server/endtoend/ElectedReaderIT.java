package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that an elected node ends its blocking reads without the configured wait. */
@Tag(Tags.FAULTS)
class ElectedReaderIT {
    @Test
    void readsOnAllFollowersDoNotDelayAFailover() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .mode(NodeMode.PROCESS)
                .set(Setting.CLIENT_TLS, "off")
                .set(Setting.READ_CONFLICT_WAIT, "1h")
                .start()) {
            TestNode leader = cluster.leader();
            leader.execute("CREATE DATABASE shop");
            LongReads.createTables(cluster, "shop");
            TestNode first = cluster.node((leader.index() + 1) % 3);
            TestNode second = cluster.node((leader.index() + 2) % 3);
            try (Connection one = first.connect("shop");
                    Connection other = second.connect("shop")) {
                Future<String> firstRead = LongReads.start(one);
                Future<String> secondRead = LongReads.start(other);
                LongReads.awaitSleeping(first, 1);
                LongReads.awaitSleeping(second, 1);
                LongReads.alter(cluster, "shop");
                leader.kill();

                TestNode successor = cluster.leader();
                successor.execute("INSERT INTO shop.t VALUES (0, 0, 0)");
                assertThat((successor == first ? firstRead : secondRead).get()).isEqualTo("0 0,0 0");
                (successor == first ? other : one).abort(Runnable::run);
            }
        }
    }
}
