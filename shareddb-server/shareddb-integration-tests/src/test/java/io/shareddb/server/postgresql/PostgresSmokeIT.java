package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.testing.Tags;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests replication and one failover on the embedded PostgreSQL. */
@Tag(Tags.SMOKE)
@OnPostgresCluster
@Tag(Tags.SLOW)
class PostgresSmokeIT {
    @Test
    void writesThroughAFollowerSurviveTheLossOfTheLeader(TestCluster cluster, TestDatabase database) throws Exception {
        Notes notes = Notes.create(cluster, database.name());
        TestNode leader = cluster.leader();
        TestNode follower = cluster.follower();
        notes.add(follower, "before");
        for (TestNode node : cluster.nodes()) {
            assertThat(notes.read(node, "strong")).containsExactly("before");
        }

        leader.kill();
        cluster.awaitReady();
        notes.add(follower, "after");
        leader.start();

        notes.assertEverywhere("before", "after");
    }
}
