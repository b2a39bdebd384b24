package io.shareddb.server.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoClient;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.server.endtoend.Layout;
import io.shareddb.testing.ExpectedLog;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the replica set follows the cluster's leadership and membership. */
@OnMongoFaultCluster
class MongoMembersIT {
    @AfterEach
    void dropNotes(TestCluster cluster) {
        try (MongoClient client = Mongo.connect(cluster.leader())) {
            ReplicaSet.notes(client).drop();
        }
    }

    @Test
    void leaderTakesThePrimaryBackAndADrainMovesIt(TestCluster cluster) throws Exception {
        ReplicaSet set = new ReplicaSet(cluster);
        ReplicaSet.admin(cluster.leader(), "{replSetStepDown: 600}");
        Poll.until("the leader's engine is the primary", ReplicaSet.TIMEOUT, () -> isPrimary(cluster.leader()));
        cluster.awaitHealthy();

        TestNode drained = cluster.leader();
        ReplicaSet.run(drained, "node", "drain", drained.name(), "--wait");
        Poll.until("another node leads", ReplicaSet.TIMEOUT, () -> cluster.leader() != drained);
        set.add(drained, "drained");
        assertThat(isPrimary(drained)).isFalse();
        ReplicaSet.run(drained, "node", "resume", drained.name(), "--wait");
        set.assertEverywhere("drained");
    }

    private static boolean isPrimary(TestNode node) {
        return ReplicaSet.admin(node, "{hello: 1}").getBoolean("isWritablePrimary");
    }

    @Test
    @ExpectedLog("was removed from the cluster")
    void replicaJoinsWithoutAVoteAndAReseedCopiesTheData(TestCluster cluster) throws Exception {
        ReplicaSet set = new ReplicaSet(cluster);
        set.add(cluster.leader(), "before");
        TestNode reseeded = cluster.follower();
        Path marker = Files.createFile(Layout.of(reseeded).data().resolve("marker"));
        ReplicaSet.run(reseeded, "node", "reseed", reseeded.name(), "--yes", "--wait");
        assertThat(marker).doesNotExist();

        TestNode replica = cluster.addNode().set(Setting.NODE_KIND, "replica").start();
        cluster.awaitHealthy();
        set.add(replica, "after");
        set.assertEverywhere("before", "after");
        assertThat(ReplicaSet.votes(replica)).containsExactly(1, 1, 1, 0);
    }
}
