package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.LogState;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
}
