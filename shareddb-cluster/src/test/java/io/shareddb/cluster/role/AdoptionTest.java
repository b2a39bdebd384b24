package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the start of a cluster that adopts the existing database of one node. */
class AdoptionTest {
    private final RoleFixture node = new RoleFixture();

    @Test
    void adoptedEngineOpensFirstEpochWithItsData() {
        adopt(RoleFixture.LOCAL_ID);
        node.engine.applied = "0-1-1";
        node.start();
        node.elect(5);
        node.awaitLeading();
        assertThat(node.engine.calls).contains("follow 0-1-1");
    }

    @Test
    void writesAfterAdoptionArePartOfTheInitialData() {
        adopt(RoleFixture.LOCAL_ID);
        node.engine.applied = "0-1-1";
        node.engine.originated = Optional.of("0-1-4");
        node.start();
        node.elect(5);
        node.awaitLeading();
        assertThat(node.engine.calls).contains("follow 0-1-4");
    }

    @Test
    void otherNodeTransfersFirstLeadershipAndDoesNotFollow() {
        adopt(RoleFixture.PEER_ID);
        node.log.transfersSucceed = true;
        node.log.onTransfer = to -> node.depose(6);
        node.start();
        node.elect(5);
        assertThat(node.executor.advanceUntil(() -> !node.log.transfers.isEmpty(), Duration.ofSeconds(10)))
                .as(node::describe)
                .isTrue();
        assertThat(node.engine.following).isFalse();
        assertThat(node.isLeading()).isFalse();
        assertThat(node.role.view().reason()).contains("the cluster adopts");
    }

    @Test
    void otherNodeLoadsSnapshotOnceHistoryHasStarted() {
        adopt(RoleFixture.PEER_ID);
        node.addDonor();
        node.snapshot = "0-1-1";
        node.start();
        node.depose(6);
        node.executor.advance(Duration.ofSeconds(2));
        assertThat(node.engine.following).isFalse();
        node.history.commit("0-1-1");
        node.history.dropBelow(2); // The history does not start from an empty database.
        node.history.openEpoch(6);
        node.addLeader(6, 1);
        node.awaitFollowing();
        assertThat(node.engine.calls).contains("follow 0-1-1");
    }

    @Test
    void adoptedEngineServesNothingWithoutAQuorum() {
        adopt(RoleFixture.LOCAL_ID);
        node.start();
        assertThat(node.role.view().readable()).isFalse();
    }

    @Test
    void firstLeadershipIsOfferedOnlyToTheAdoptedNode() {
        adopt(new NodeId("c"));
        node.start();
        node.elect(5);
        node.executor.advance(Duration.ofSeconds(2));
        assertThat(node.log.transfers).containsOnly(new NodeId("c"));
    }

    private void adopt(NodeId adopted) {
        node.adopted = Optional.of(adopted);
        node.newRole();
    }
}
