package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DurabilityPolicyTest {
    private static final NodeId THIRD = new NodeId("c");

    private final RoleFixture node = new RoleFixture();

    DurabilityPolicyTest() {
        node.log.members = Members.ofVoters(List.of(RoleFixture.LOCAL_ID, RoleFixture.PEER_ID, THIRD));
        node.bootId = "first";
        node.newRole();
    }

    private void setPeerState(NodeId other, NodeState state) {
        node.peers.removeIf(peer -> peer.member().id().equals(other));
        Member member = new Member(other, other.value(), "127.0.0.1", 3308, 7072, 8009);
        NodeStatus status = new NodeStatus(state, "", 1, null, false, true, 0, 0, 0, 1, null, null, null);
        node.peers.add(new PeerStatus(member, true, status, Duration.ZERO, ""));
        node.idleDetector.recordActivity(); // The poller of a real node does the same.
    }

    private void makeAllPeersFollow() {
        setPeerState(RoleFixture.PEER_ID, NodeState.FOLLOWING);
        setPeerState(THIRD, NodeState.FOLLOWING);
    }

    /** Makes the node lead for long enough to poll its peers several times. */
    private void lead() {
        node.start();
        node.elect(5);
        node.awaitLeading();
        node.executor.advance(Duration.ofSeconds(2));
    }

    private void leadUnsynced() {
        makeAllPeersFollow();
        lead();
        assertThat(node.engine.calls).contains("syncCommits false");
    }

    /** Simulates a reboot after a power loss. Only synced writes survive. */
    private void losePower() {
        node.engine.crash();
        node.bootId = "second";
        node.newRole();
        node.engine.calls.clear();
        node.log.leader = Optional.of(RoleFixture.PEER_ID);
        node.log.term = 6;
        node.history.openEpoch(6);
        node.addLeader(6, node.history.committed().seq());
        node.snapshot = "copy";
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void idleLeaderResumesSyncingWithinOnePollInterval(int phase) {
        Duration interval = RoleSettings.defaults().pollInterval();
        leadUnsynced();
        node.executor.advance(Duration.ofSeconds(20).plus(interval.multipliedBy(phase)));
        assertThat(node.engine.idle).isTrue();
        setPeerState(THIRD, NodeState.STARTING);
        node.executor.advance(interval);
        assertThat(node.engine.calls).contains("syncCommits true");
    }

    @Test
    void leaderStopsSyncingCommitsOnceAllPeersFollow() {
        setPeerState(RoleFixture.PEER_ID, NodeState.FOLLOWING);
        lead();
        setPeerState(THIRD, NodeState.STARTING); // This node may have been the leader and may have unsynced data.
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(node.engine.calls).doesNotContain("syncCommits false");
        setPeerState(THIRD, NodeState.FOLLOWING);
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(node.engine.calls).containsOnlyOnce("syncCommits false");
    }

    @Test
    void leaderKeepsSyncingWithoutBootId() {
        node.bootId = "";
        node.newRole();
        makeAllPeersFollow();
        lead();
        assertThat(node.engine.calls).doesNotContain("syncCommits false");
    }

    @Test
    void singleNodeKeepsSyncing() {
        node.log.members = Members.ofVoters(List.of(RoleFixture.LOCAL_ID));
        lead();
        assertThat(node.engine.calls).doesNotContain("syncCommits false");
    }

    @Test
    void peerStatusFromBeforeElectionIsIgnored() {
        setPeerState(RoleFixture.PEER_ID, NodeState.FOLLOWING);
        node.peers.replaceAll(
                peer -> new PeerStatus(peer.member(), true, peer.lastKnown(), Duration.ofMinutes(1), peer.problem()));
        setPeerState(THIRD, NodeState.FOLLOWING);
        lead();
        assertThat(node.engine.calls).doesNotContain("syncCommits false");
    }

    @Test
    void deposedLeaderIsSyncedBeforeItFollows() {
        leadUnsynced();
        node.depose(6);
        node.awaitFollowing();
        assertThat(node.engine.calls).containsSubsequence("syncCommits false", "sync", "follow ");
        losePower();
        node.start();
        node.awaitFollowing();
        assertThat(node.engine.calls).doesNotContain("wipe");
    }

    @Test
    void killedLeaderIsSyncedWithoutReseed() {
        leadUnsynced();
        node.engine.crash();
        node.engine.capturing = false;
        node.newRole();
        node.engine.calls.clear();
        node.depose(6);
        node.start();
        node.awaitFollowing();
        assertThat(node.engine.calls).containsExactly("start", "prepare", "sync", "follow ");
    }

    @Test
    void powerLossWhileLeadingCausesReseed() {
        leadUnsynced();
        losePower();
        node.start();
        node.executor.advance(RoleFixture.LONG_TIMEOUT);
        assertThat(node.engine.calls).startsWith("kill", "wipe", "start");
        assertThat(node.views).anyMatch(view -> view.reason().contains("lost power"));
    }

    @Test
    void rebootAfterGracefulStopNeedsNoReseed() {
        leadUnsynced();
        node.role.stop(Duration.ZERO);
        node.executor.advance(RoleFixture.LONG_TIMEOUT);
        assertThat(node.engine.calls).containsSubsequence("stop", "sync");
        losePower();
        node.start();
        node.awaitFollowing();
        assertThat(node.engine.calls).doesNotContain("wipe");
    }

    @Test
    void leaderSyncsAgainWhenItBecomesTheOnlyVoter() {
        leadUnsynced();
        node.log.members = Members.ofVoters(List.of(RoleFixture.LOCAL_ID));
        node.executor.advance(Duration.ofSeconds(1));
        assertThat(node.engine.calls).containsSubsequence("syncCommits false", "syncCommits true", "sync");
    }

    @Test
    void leaderSyncsBeforeAMemberIsRemoved() {
        leadUnsynced();
        var prepared = node.role.prepareRemoval().toCompletableFuture();
        assertThat(node.executor.advanceUntil(prepared::isDone, RoleFixture.LONG_TIMEOUT))
                .isTrue();
        assertThat(node.engine.calls).endsWith("syncCommits true", "sync");
    }

    @Test
    void followerWithoutAVoteDoesNotCountAsSynced() {
        setPeerState(new NodeId("replica"), NodeState.FOLLOWING);
        setPeerState(RoleFixture.PEER_ID, NodeState.FOLLOWING);
        lead();
        assertThat(node.engine.calls).doesNotContain("syncCommits false");
    }
}
