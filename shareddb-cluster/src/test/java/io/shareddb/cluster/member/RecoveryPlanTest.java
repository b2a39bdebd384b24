package io.shareddb.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.log.NodeId;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the state that nodes persist during a recovery, including an interrupted one. */
class RecoveryPlanTest {
    private final MemoryStateStore store = new MemoryStateStore();
    private Membership formation;
    private RecoveryPlan plan;

    @BeforeEach
    void formCluster() {
        LocalNode node = LocalNode.open(store, "a");
        Member self = new Member(node.id(), "a", "127.0.0.1", 3307, 7071, 8008, NodeKind.FULL);
        formation = new Membership(
                "c1",
                "shop",
                List.of(self, new Member(new NodeId("b"), "b", "127.0.0.1", 3308, 7073, 8009, NodeKind.FULL)),
                null,
                List.of());
        node.markFormed(node.acceptPlan(formation));
        plan = new RecoveryPlan("c1", "c2", node.id(), List.of(node.id()), 8, "today", false, null, null);
    }

    @Test
    void nodeBelongsToTheSuccessorWithTheSameHistory() {
        plan.write(store);
        LocalNode.moveToCluster(store, "c1", "c2");
        LocalNode.moveToCluster(store, "c1", "c2");
        plan.asFinished().write(store);
        Membership moved = LocalNode.open(store, "a").formedCluster().orElseThrow();
        assertThat(moved.clusterId()).isEqualTo("c2");
        assertThat(moved.replaces()).containsExactly("c1");
        assertThat(moved.members()).isEqualTo(formation.members());
        assertThat(RecoveryPlan.read(store)).contains(plan.asFinished());

        LocalNode.moveToCluster(store, "c2", "c3");
        assertThat(LocalNode.open(store, "a").formedCluster().orElseThrow().replaces())
                .containsExactly("c1", "c2");
    }

    @Test
    void interruptedRecoveryBlocksStartUntilFinished() {
        plan.write(store);
        assertThatThrownBy(() -> LocalNode.open(store, "a"))
                .isInstanceOf(StateException.class)
                .hasMessageContaining("cluster recover' on this directory again");
        store.beforeWrite = name -> {
            if (name.equals("node")) {
                throw new StateException("the machine lost power");
            }
        };
        assertThatThrownBy(() -> LocalNode.moveToCluster(store, "c1", "c2")).hasMessageContaining("lost power");
        store.beforeWrite = name -> {};
        assertThatThrownBy(() -> LocalNode.open(store, "a")).isInstanceOf(StateException.class);
        LocalNode.moveToCluster(store, "c1", "c2");
        plan.asFinished().write(store);
        assertThat(LocalNode.open(store, "a").formedCluster().orElseThrow().replaces())
                .containsExactly("c1");
    }

    @Test
    void removalReasonIsPersisted() {
        LocalNode node = LocalNode.open(store, "a");
        assertThat(node.removalReason()).isEmpty();
        assertThat(LocalNode.lastMembership(store)).contains(formation);
        node.markRemoved("was left behind");
        node.markRemoved("was removed from the cluster");
        assertThat(LocalNode.open(store, "a").removalReason()).contains("was left behind");
        assertThat(LocalNode.lastMembership(store)).isEmpty();
    }
}
