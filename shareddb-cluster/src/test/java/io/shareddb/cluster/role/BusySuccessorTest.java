package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.peer.NodeStatus.Condition;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests changes of the leader while followers apply a long transaction. */
class BusySuccessorTest {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Duration MOMENT = Duration.ofSeconds(1);

    private final RoleFixture node = new RoleFixture();

    BusySuccessorTest() {
        node.history.commit("0-1-1");
        node.log.transfersSucceed = true;
        node.log.onTransfer = to -> node.depose(6);
    }

    /** The follower's last report still shows no lag. */
    private void leadWithABusyFollower() {
        node.report("b", NodeState.FOLLOWING, 1);
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.peerHasApplied = position -> false;
        node.views.clear();
    }

    private void assertKeepsServingFor(Duration time) {
        node.executor.advance(time);
        assertThat(node.log.transfers).isEmpty();
        assertThat(node.views).allMatch(view -> view.writable() && !view.switching());
        assertThat(node.role.view().state()).isEqualTo(NodeState.LEADING);
    }

    private void catchUp() {
        node.report("b", NodeState.FOLLOWING, 1);
        node.peerHasApplied = position -> true;
        node.executor.advance(MOMENT);
    }

    @Test
    void stoppingLeaderServesUntilItsSuccessorHasCaughtUp() {
        leadWithABusyFollower();
        var stopped = node.role.stop(PATIENCE);
        assertKeepsServingFor(Duration.ofSeconds(15));
        assertThat(node.role.view().reason())
                .isEqualTo("stops when a successor is ready: b is still applying earlier transactions");
        node.report("b", NodeState.STALLED, 0);
        assertKeepsServingFor(Duration.ofMinutes(4));
        catchUp();
        assertThat(node.log.transfers).containsExactly(RoleFixture.PEER_ID);
        assertThat(stopped).isCompleted();
    }

    @Test
    void stoppingLeaderServesUntilTheLogReplicatesToItsSuccessor() {
        leadWithABusyFollower();
        node.log.outOfSync.add(RoleFixture.PEER_ID);
        catchUp();
        var stopped = node.role.stop(PATIENCE);
        assertKeepsServingFor(Duration.ofSeconds(15));
        assertThat(node.role.view().reason()).endsWith("b is not in sync with the leader's log");

        node.log.outOfSync.clear();
        catchUp();
        assertThat(stopped).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(strings = {"timeout", "follower stops", "engine crashes", "capture ends", "election"})
    void stopEndsItsWait(String cause) {
        leadWithABusyFollower();
        var stopped = node.role.stop(PATIENCE);
        assertKeepsServingFor(MOMENT);
        switch (cause) {
            case "timeout" -> node.executor.advance(PATIENCE);
            case "follower stops" -> node.report("b", NodeState.DRAINING, 0);
            case "engine crashes" -> node.engine.crash();
            case "capture ends" -> node.engine.loseCapture("connection reset");
            default -> node.depose(6);
        }
        node.executor.advance(MOMENT);
        assertThat(stopped).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void switchoverGivesUpWithoutDisturbingClients(boolean force) {
        leadWithABusyFollower();
        var result = node.role.transferLeadership(Optional.empty(), force);
        assertKeepsServingFor(Duration.ofSeconds(11));
        assertThat(result).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("b is still applying");
        assertThat(node.role.condition()).isEmpty();
    }

    @Test
    void statementThatCommitsAsWritesCloseReopensThem() {
        leadWithABusyFollower();
        node.peerHasApplied = "0-1-1"::equals;
        node.onActivityQuery = () -> {
            node.history.commit("0-5-2");
            node.onActivityQuery = () -> {};
        };
        var stopped = node.role.stop(PATIENCE);
        node.executor.advance(MOMENT);
        assertThat(node.engine.calls).containsSubsequence("closeForWrites", "openForWrites");
        node.views.clear();
        assertKeepsServingFor(Duration.ofMinutes(1));
        catchUp();
        assertThat(stopped).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void drainWaitsUntilTheNodeIsResumed(boolean resumed) {
        leadWithABusyFollower();
        node.role.drain(true);
        assertKeepsServingFor(Duration.ofMinutes(10));
        node.role.drain(!resumed);
        catchUp();
        assertThat(node.isLeading()).isEqualTo(resumed);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void electedNodeYieldsAsSoonAsTheFormerLeaderReturns(boolean withUnloggedWrites) {
        node.engine.catchesUp = false;
        node.report("b", NodeState.FOLLOWING, 0);
        node.start();
        node.elect(5);
        node.report("c", NodeState.STARTING, 0);
        node.executor.advance(Duration.ofSeconds(3));
        assertThat(node.log.transfers).isEmpty();
        if (withUnloggedWrites) {
            node.report("c", NodeState.STARTING, 0, Condition.AHEAD_OF_LOG);
        } else {
            node.report("c", NodeState.FOLLOWING, 1);
        }
        node.executor.advance(MOMENT);
        assertThat(node.log.transfers).containsExactly(new NodeId("c"));
        assertThat(node.engine.calls).doesNotContain("stopFollowing", "kill");
    }

    @Test
    void followerThatRefusesLoginsDoesNotBecomeTheSuccessor() {
        leadWithABusyFollower();
        node.report("c", NodeState.FOLLOWING, 1, Condition.LOGINS_FAIL);
        node.peerHasApplied = position -> true;
        node.report("b", NodeState.STALLED, 0);
        var _ = node.role.stop(PATIENCE);
        assertKeepsServingFor(Duration.ofMinutes(1));
    }

    @Test
    void formerLeaderWithUnloggedWritesOffersToLeadUntilAnEpochOpens() {
        node.history.openEpoch(5, RoleFixture.LOCAL_ID.value());
        node.engine.applied = "0-1-1";
        node.engine.originated = Optional.of("0-105-2");
        node.log.barrierSucceeds = true;
        node.depose(6);
        node.start();
        assertThat(node.role.condition()).contains(Condition.AHEAD_OF_LOG);
        assertThat(node.role.view().readable()).isFalse();
        node.history.openEpoch(6);
        node.executor.advance(MOMENT);
        assertThat(node.role.condition()).isEmpty();
    }
}
