package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.peer.NodeStatus.Condition;
import io.shareddb.cluster.role.reconcile.UnconfirmedTables;
import io.shareddb.engine.check.AppliedDdl;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the node {@code a} after it has computed the rows of the second transaction itself. */
class UnconfirmedTest {
    private static final AppliedDdl NUMBERING = new AppliedDdl(2, List.of("d.t"), false);

    private final RoleFixture node = new RoleFixture();

    UnconfirmedTest() {
        node.history.commit("0-1-1", "0-1-2");
        node.engine.applied = "0-1-2";
        node.log.barrierSucceeds = true;
        node.snapshot = "0-1-2";
        node.start();
        node.awaitFollowing();
        node.role.unconfirmedTables().add(NUMBERING);
    }

    private void assertStaysUnconfirmed() {
        node.executor.advance(Duration.ofSeconds(100));
        assertThat(node.role.view().readable()).isFalse();
        assertThat(node.isLeading()).isFalse();
        assertThat(node.role.condition()).contains(Condition.UNCONFIRMED);
    }

    @Test
    void localReadsStopAtOnceAndUntilTheLastNameIsConfirmed() {
        assertThat(node.role.view().readable()).isFalse();
        UnconfirmedTables tables = node.role.unconfirmedTables();
        UnconfirmedTables.Pending beforeRename = tables.pending();
        tables.add(new AppliedDdl(3, List.of("d.t", "d.u"), true));
        tables.add(new AppliedDdl(4, List.of("d.other"), true));

        assertThat(tables.confirm(beforeRename)).isFalse();
        assertStaysUnconfirmed();
        assertThat(tables.pending().tables()).containsExactlyInAnyOrder("d.t", "d.u");
        assertThat(tables.confirm(tables.pending())).isTrue();
        node.awaitFollowing();
    }

    @Test
    void restartConfirmsNothing() {
        node.newRole();
        node.start();
        assertStaysUnconfirmed();
    }

    @Test
    void electedNodeWaitsForTheFormerLeader() {
        node.report("b", NodeState.STALLED, 2, Condition.UNCONFIRMED);
        node.elect(5);
        assertStaysUnconfirmed();

        node.log.transfers.clear();
        node.log.transfersSucceed = true;
        node.log.onTransfer = to -> node.depose(6);
        node.report("c", NodeState.FOLLOWING, 2);
        assertStaysUnconfirmed();
        assertThat(node.log.transfers).containsExactly(new NodeId("c"));
    }

    @Test
    void nodeLeadsIfNoMemberHasTheOriginalRows() {
        node.report("b", NodeState.STALLED, 2, Condition.UNCONFIRMED);
        node.report("c", NodeState.RESEEDING, 0);
        node.elect(5);
        node.executor.advance(Duration.ofSeconds(10));
        assertThat(node.isLeading()).isTrue();
    }

    @Test
    void reseedTakesACopyAlthoughTheHistoryIsShort() {
        node.report("c", NodeState.LEADING, 2);
        var _ = node.role.reseed("a test");
        node.awaitFollowing();
        assertThat(node.engine.calls).contains("load");
    }

    @Test
    void knownDifferenceOutlastsARestartAndAConfirmation() {
        node.role.unconfirmedTables().addDiffering(Set.of("d.a", "d.b"));
        node.newRole();
        node.start();
        UnconfirmedTables tables = node.role.unconfirmedTables();

        assertThat(tables.confirm(tables.pending())).isFalse();
        tables.retainDiffering(Set.of("d.b", "d.other"));
        node.elect(5);
        node.executor.advance(Duration.ofSeconds(100));
        assertThat(node.role.view().readable()).isFalse();
        assertThat(node.isLeading()).isFalse();
        assertThat(node.role.condition()).contains(Condition.DIFFERS);

        node.depose(6);
        tables.retainDiffering(Set.of("d.other"));
        node.awaitFollowing();
    }

    @Test
    void differingNodeLeadsIfNoMemberHasTheFormerLeadersData() {
        node.role.unconfirmedTables().addDiffering(Set.of("d.a"));
        node.report("b", NodeState.STALLED, 2, Condition.DIFFERS);
        node.report("c", NodeState.RESEEDING, 0);
        node.elect(5);
        node.executor.advance(Duration.ofSeconds(10));
        assertThat(node.isLeading()).isTrue();
    }
}
