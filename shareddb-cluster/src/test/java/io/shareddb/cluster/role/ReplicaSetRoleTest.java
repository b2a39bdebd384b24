package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.FakeLog;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.ReplicaSetEngine.MemberState;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.RemovedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how {@link ReplicaSetRole} forms a replica set, leads it and changes its members. */
class ReplicaSetRoleTest extends ReplicaSetFixture {
    private static final NodeId A = FakeLog.LOCAL_ID;
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");

    @BeforeEach
    void follow() {
        history.openEpoch(TERM);
        log.term = TERM;
        log.barrierSucceeds = true;
        applied(0, "b", "c");
        startOperator();
        assertThat(logStarted).isTrue();
    }

    @Test
    void followerServesReadsOnlyWhileItsEngineIsConsistent() {
        for (MemberState state : MemberState.values()) {
            engine.state = state;
            settle();
            assertThat(role.view().readable())
                    .as(state.name())
                    .isEqualTo(state == MemberState.SECONDARY || state == MemberState.PRIMARY);
            assertThat(role.view().writable()).isFalse();
        }
    }

    @Test
    void memberCountsOnlyWhileItsEngineAnswersAndKeepsUp() {
        NodeId b = new NodeId("b");
        NodeId c = new NodeId("c");
        applied(0, "b", "c");
        engine.silent = Set.of(c);
        startOperator();
        assertThat(role.isEngineConnectedTo(b)).isTrue();
        assertThat(role.isEngineConnectedTo(c)).isFalse();

        engine.silent = Set.of();
        report(
                "b",
                true,
                new NodeStatus(NodeState.FOLLOWING, "", TERM, null, false, true, 9, 1, 30, 1, null, null, null));
        executor.advance(Duration.ofSeconds(1));
        assertThat(role.isEngineConnectedTo(b)).isFalse();
        assertThat(role.isEngineConnectedTo(c)).isTrue();

        engine.unresponsive = true;
        executor.advance(Duration.ofSeconds(4));
        assertThat(role.isEngineConnectedTo(c)).isFalse();
    }

    @Test
    void followerWhoseEngineAnswersNoNewConnectionsStopsReadsAndRestartsIt() {
        engine.ignoresNewConnections = true;
        executor.advance(Duration.ofSeconds(12));
        assertThat(role.view().readable()).isFalse();
        assertThat(engine.starts).isOne();

        executor.advance(Duration.ofSeconds(12));
        assertThat(engine.starts).isEqualTo(2);
        assertThat(role.view().readable()).isTrue();
    }

    @Test
    void primaryThatAnswersNoNewConnectionsServesUntilItIsRestarted() {
        elect();
        engine.ignoresNewConnections = true;
        executor.advance(Duration.ofSeconds(14));
        assertLeading();
        assertThat(log.transfers).isEmpty();

        executor.advance(Duration.ofSeconds(8));
        assertThat(engine.starts).isEqualTo(2);
        assertThat(log.transfers).isNotEmpty();
    }

    @Test
    void followerReportsOnlyTheTransactionsThatItsEngineHasApplied() {
        history.commit("1-1");
        settle();
        engine.caughtUp = false;
        history.commit("1-2");
        settle();
        assertThat(role.status().appliedSeq()).isOne();
        assertThat(role.status().lagSeconds()).isPositive();

        engine.caughtUp = true;
        settle();
        assertThat(role.status().appliedSeq()).isEqualTo(2);

        engine.state = MemberState.SYNCING;
        settle();
        assertThat(role.status().appliedSeq()).isZero();
    }

    @Test
    void leaderAcceptsNoWritesDuringTheElectionOfItsEngine() {
        executor.jobDelay = Duration.ofSeconds(4);
        elect();
        assertThat(role.view().writable()).isFalse();
        settle();
        assertLeading();
        assertThat(engine.calls).containsExactly("stepUp");
    }

    @Test
    void leaderWhoseEngineLosesOffersLeadershipToEachReadyNode() {
        engine.winsElections = false;
        voters("a", "b", "c", "d");
        elect();
        assertThat(role.view().writable()).isFalse();
        assertThat(log.transfers).containsOnly(B, C);

        engine.winsElections = true;
        settle();
        assertLeading();
    }

    @Test
    void leaderWithAnInconsistentEngineYieldsWithoutAnElection() {
        engine.state = MemberState.RECOVERING;
        settle();
        elect();
        assertThat(log.transfers).isNotEmpty();
        assertThat(engine.calls).isEmpty();
    }

    @Test
    void leaderStopsWritesWhenItsEngineIsNoLongerThePrimary() {
        lead();
        engine.winsElections = false;
        engine.state = MemberState.SECONDARY;
        settle();
        assertFenced();
    }

    @Test
    void deposedLeaderStopsWritesAtOnce() {
        lead();
        depose();
        executor.advance(Duration.ZERO);
        assertFenced();
    }

    @Test
    void electionThatEndsAfterTheTermOpensNoEpoch() {
        executor.jobDelay = Duration.ofSeconds(4);
        elect();
        depose();
        settle();
        assertFenced();
        assertThat(history.committed().epoch()).isEqualTo(TERM);
    }

    @Test
    void newTermOpensANewEpoch() {
        lead();
        elect();
        assertLeading();
    }

    @Test
    void failedLogStopsReadsAndWritesButKeepsTheEnginesVote() {
        lead();
        role.leadershipListener().onFatal(new IllegalStateException("the disk failed"));
        settle();
        assertFenced();
        assertThat(role.view().readable()).isFalse();
        assertThat(engine.isAlive()).isTrue();
    }

    @Test
    void removedNodeStopsItsEngine() {
        role.leadershipListener().onFatal(new RemovedException(A));
        settle();
        assertThat(engine.isAlive()).isFalse();
    }

    @Test
    void lostCaptureIsRestarted() {
        lead();
        engine.capturing = false;
        engine.onCaptureLost.accept(new EngineException("connection reset"));
        settle();
        assertLeading();
    }

    @Test
    void switchoverNeedsForceIfTheOtherEnginesLag() {
        lead();
        engine.othersCatchUp = false;
        assertRefused(role.transferLeadership(Optional.empty(), false), "did not catch up");
        assertLeading();

        CompletionStage<NodeId> forced = role.transferLeadership(Optional.empty(), true);
        settle();
        assertThat(forced).isCompletedWithValue(B);
        assertFenced();
        assertRefused(role.transferLeadership(Optional.empty(), true), "is not the leader");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void drainAndStopWaitUntilTheOtherEnginesHaveCaughtUp(boolean stops) {
        lead();
        engine.othersCatchUp = false;
        if (stops) {
            var _ = role.stop(Duration.ofMinutes(10));
        } else {
            role.drain(true);
        }
        settle();
        assertThat(log.transfers).isEmpty();
        assertThat(role.view().writable()).isTrue();

        engine.othersCatchUp = true;
        executor.advance(Duration.ofMinutes(2));
        assertThat(log.transfers).startsWith(B);
    }

    @Test
    void engineBecomesThePrimaryAgainAfterAFailedSwitchover() {
        lead();
        log.transfersSucceed = false;
        assertRefused(role.transferLeadership(Optional.empty(), false), "did not take leadership");
        assertLeading();
    }

    @Test
    void drainedLeaderYieldsAndCanLeadAgainLater() {
        lead();
        role.drain(true);
        settle();
        assertFenced();
        assertThat(engine.state).isEqualTo(MemberState.SECONDARY);

        role.drain(false);
        elect();
        assertLeading();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stoppingLeaderOffersLeadershipAndStopsItsEngine(boolean accepted) {
        lead();
        log.transfersSucceed = accepted;
        CompletionStage<Void> stopped = role.stop(Duration.ZERO);
        settle();
        assertThat(stopped).isCompleted();
        assertThat(log.transfers).startsWith(B);
        assertThat(engine.isAlive()).isFalse();
        assertThat(role.view().state()).isEqualTo(NodeState.STOPPED);
        assertFenced();
    }

    @Test
    void membersAreReleasedOneAtATime() {
        lead();
        CompletionStage<Void> first = role.releaseMember(C);
        assertRefused(role.releaseMember(B), "another removal is in progress");
        assertThat(first).isCompleted();
        assertRefused(role.releaseMember(B), "another node is being removed");
        assertThat(engine.voters).containsExactly(A, B);

        voters("a", "b");
        CompletionStage<Void> second = role.releaseMember(B);
        settle();
        assertThat(second).isCompleted();
        assertThat(engine.voters).containsExactly(A);
    }

    @Test
    void releasedMemberReturnsIfTheLogKeepsIt() {
        lead();
        CompletionStage<Void> released = role.releaseMember(C);
        executor.advance(Duration.ofSeconds(20));
        assertThat(released).isCompleted();
        assertThat(engine.voters).containsExactly(A, B, C);
    }

    @Test
    void leaderWithoutQuorumReleasesNoMember() {
        lead();
        log.barrierSucceeds = false;
        assertRefused(role.releaseMember(C), "cannot remove c");
        log.barrierSucceeds = true;
        settle();
        assertThat(engine.voters).containsExactly(A, B, C);
    }

    @Test
    void releaseNeedsAPrimaryUnlessTheSetHasNeverFormed() {
        engine.state = MemberState.UNCONFIGURED;
        settle();
        assertRefused(role.releaseMember(C), "no primary");

        history.openEpoch(0);
        CompletionStage<Void> released = role.releaseMember(C);
        settle();
        assertThat(released).isCompleted();
    }

    @Test
    void onlyTheFirstVoterOfANewClusterInitiatesTheSet() {
        engine.state = MemberState.UNCONFIGURED;
        settle();
        assertThat(engine.calls).as("the cluster has data").isEmpty();

        history.openEpoch(0);
        log.commitIndex = 0;
        log.lastIndex = 0;
        settle();
        assertThat(engine.calls).as("the log is empty").isEmpty();

        log.commitIndex = 9;
        log.lastIndex = 10;
        settle();
        assertThat(engine.calls).as("the last entry may open an epoch").isEmpty();

        log.commitIndex = 10;
        voters("0", "a", "b");
        settle();
        assertThat(engine.calls).as("another voter is the first").isEmpty();

        voters("a", "b", "c");
        settle();
        lead();
        assertThat(engine.calls).containsSubsequence("initiate", "stepUp", "initialize");
    }

    @Test
    void onlyTheLeaderOfARecoveredClusterForcesAConfiguration() {
        formerClusters = List.of("lost");
        startOperator();
        settle();
        assertThat(engine.calls).isEmpty();

        lead();
        assertThat(engine.calls).containsOnlyOnce("recover");
    }

    private void settle() {
        executor.advance(Duration.ofSeconds(3));
    }

    private void elect() {
        log.term++;
        log.leader = Optional.of(A);
        role.leadershipListener().onLeaderChanged(log.leader, log.term);
        role.leadershipListener().onLeader(log.term);
        settle();
    }

    private void depose() {
        role.leadershipListener().onNotLeader(log.term);
        log.term++;
        log.leader = Optional.of(B);
        role.leadershipListener().onLeaderChanged(log.leader, log.term);
    }

    private void lead() {
        elect();
        assertLeading();
        log.transfersSucceed = true;
        log.onTransfer = to -> depose();
    }

    private void assertLeading() {
        assertThat(role.view())
                .isEqualTo(new RoleView(NodeState.LEADING, "", log.term, Optional.of(A), true, true, false));
        assertThat(engine.state).isEqualTo(MemberState.PRIMARY);
        assertThat(engine.capturing).isTrue();
        assertThat(history.committed().epoch()).isEqualTo(log.term);
    }

    private void assertFenced() {
        assertThat(role.view().writable()).isFalse();
        assertThat(engine.capturing).isFalse();
    }

    private void assertRefused(CompletionStage<?> request, String reason) {
        settle();
        assertThat(request).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining(reason);
    }
}
