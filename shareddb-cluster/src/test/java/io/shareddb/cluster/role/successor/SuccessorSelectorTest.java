package io.shareddb.cluster.role.successor;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.FakeLog;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.DiskLevel;
import io.shareddb.cluster.peer.NodeStatus.DiskStatus;
import io.shareddb.cluster.peer.NodeStatus.EngineSummary;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.LogState;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SuccessorSelectorTest {
    private static final NodeId LOCAL_ID = new NodeId("own");

    private static PeerStatus follower(String name, double lagSeconds) {
        Member member = new Member(new NodeId(name), name, "127.0.0.1", 3307, 7071, 8008);
        NodeStatus status = new NodeStatus(
                NodeState.FOLLOWING, "", 1, LOCAL_ID, false, true, 9, 5, lagSeconds, 1, null, null, null);
        return new PeerStatus(member, true, status, Duration.ZERO, "");
    }

    @Test
    void laggingFollowerIsRankedLast() {
        List<PeerStatus> peers = List.of(follower("a", 60), follower("b", 0));
        NodeId a = peers.get(0).member().id();
        NodeId b = peers.get(1).member().id();
        Members members = new Members(0, List.of(LOCAL_ID, a, b), List.of(LOCAL_ID, a, b));
        LogState log = new LogState(1, Optional.of(LOCAL_ID), true, 9, 9, 1, 9, members, members, Map.of(a, 9L, b, 9L));

        assertThat(SuccessorSelector.candidates(LOCAL_ID, log, peers)).containsExactly(b, a);
    }

    @Test
    void readyVotersComeFirstAndUnusableOnesAreExcluded() {
        PeerStatus lost = follower("e", 0);
        assertThat(candidates(
                        peer("a", NodeState.STARTING, "11.4.5"),
                        withDisk("b", DiskLevel.REFUSE),
                        withDisk("c", DiskLevel.FAILED),
                        follower("d", 0),
                        new PeerStatus(lost.member(), false, lost.lastKnown(), Duration.ZERO, "")))
                .containsExactly("d", "a", "b");
    }

    @Test
    void newerSeriesIsExcludedOnlyWhileAnOlderOneFollows() {
        PeerStatus newer = peer("a", NodeState.FOLLOWING, "11.4.5");
        assertThat(candidates(newer, peer("b", NodeState.FOLLOWING, "10.11.14")))
                .containsExactly("b");
        assertThat(candidates(newer, peer("b", NodeState.FAILED, "10.11.14"))).containsExactly("a");
    }

    private static PeerStatus peer(String name, NodeState state, String version) {
        EngineSummary engine = new EngineSummary("MariaDB", version, 1, 3306);
        NodeStatus status = new NodeStatus(state, "", 1, LOCAL_ID, false, true, 9, 9, 0, 1, engine, null, null);
        return new PeerStatus(follower(name, 0).member(), true, status, Duration.ZERO, "");
    }

    private static PeerStatus withDisk(String name, DiskLevel level) {
        PeerStatus peer = follower(name, 0);
        NodeStatus status = Objects.requireNonNull(peer.lastKnown()).withDisk(new DiskStatus(level, 0, 1, 0));
        return new PeerStatus(peer.member(), true, status, Duration.ZERO, "");
    }

    private static List<String> candidates(PeerStatus... peers) {
        FakeLog log = new FakeLog();
        log.members = Members.ofVoters(
                Stream.of(peers).map(peer -> peer.member().id()).toList());
        return SuccessorSelector.candidates(LOCAL_ID, log.state(), List.of(peers)).stream()
                .map(NodeId::value)
                .toList();
    }
}
