package io.shareddb.api.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.api.admin.Preview;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.Condition;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.peer.Redundancy;
import io.shareddb.cluster.peer.RestartStatus;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the checks before a restart or a stop. Node {@code a} leads, and each test describes node {@code b}. */
class RestartPreviewTest {
    private static final Member A = member("a", NodeKind.FULL);
    private static final Member B = member("b", NodeKind.FULL);
    private static final Member REPLICA = member("r", NodeKind.REPLICA);
    private static final Member WITNESS = member("w", NodeKind.WITNESS);
    private static final Set<NodeId> ALL = Set.of(A.id(), B.id(), REPLICA.id(), WITNESS.id());

    @Test
    void witnessIsLeftOutAndTheLeaderComesLast() {
        RestartPreview restart = RestartPreview.of(cluster(status -> status), false, List.of());

        assertThat(restart.nodes()).containsExactly(B, REPLICA, A);
        assertThat(restart.preview().allowed()).isTrue();
        assertThat(restart.preview().checks()).map(Preview.Check::text).anyMatch(text -> text.contains("b, r, a"));
    }

    @Test
    void pendingSelectsTheNodesWithAPendingSetting() {
        Redundancy cluster = cluster(status -> status.withCondition(Condition.PENDING_RESTART, ""));

        assertThat(RestartPreview.of(cluster, true, List.of()).nodes()).containsExactly(B);
    }

    @Test
    void olderNodeAndExternalEngineAreRefused() {
        assertRefused(_ -> plain(NodeState.FOLLOWING), "b runs an older version");
        RestartStatus external = new RestartStatus(false, null, "", false);
        assertRefused(status -> status.withRestart(external), "b has an external engine");
    }

    @Test
    void everyNodeCanStopWhileTheOthersAreHealthy() {
        Redundancy cluster = cluster(_ -> plain(NodeState.FOLLOWING));

        assertThat(ALL)
                .allMatch(node ->
                        cluster.canSpare(node) && cluster.findStopObstacle(node).isEmpty());
    }

    @Test
    void startingNodeDelaysTheStopOfAllOthers() {
        Redundancy cluster = cluster(_ -> plain(NodeState.STARTING));

        assertThat(cluster.findStopObstacle(WITNESS.id())).contains("b is not following yet");
        assertThat(cluster.findStopObstacle(B.id())).isEmpty();
    }

    @Test
    void leaderCannotStopWhileItsOnlySuccessorIsDrained() {
        Redundancy cluster = cluster(_ -> plain(NodeState.DRAINING));

        assertThat(cluster.findStopObstacle(A.id())).contains("no other node could take over");
        assertThat(cluster.findStopObstacle(REPLICA.id())).isEmpty();
    }

    @Test
    void restartingFollowerStaysReadyForItsLoadBalancer() {
        NodeStatus restarting =
                NodeStatus.withoutEngine(NodeState.STARTING, "", 5, A.id(), 9).withCondition(Condition.RESTARTING, "");

        assertThat(restarting.answersReads()).isTrue();
        assertThat(restarting.servesAsFollower(List.of(peer(A, plain(NodeState.LEADING)))))
                .isTrue();
        assertThat(restarting.servesAsFollower(List.of())).isFalse();
    }

    private static void assertRefused(UnaryOperator<NodeStatus> change, String reason) {
        Preview preview = RestartPreview.of(cluster(change), false, List.of()).preview();
        assertThatThrownBy(preview::requireAllowed).hasMessageContaining(reason);
    }

    private static Redundancy cluster(UnaryOperator<NodeStatus> changeOfB) {
        NodeStatus follower = plain(NodeState.FOLLOWING).withRestart(new RestartStatus(true, null, "", false));
        NodeStatus witness = follower.withRestart(new RestartStatus(false, null, "", false));
        List<NodeId> voters = Stream.of(A, B, WITNESS).map(Member::id).toList();
        return new Redundancy(
                A,
                plain(NodeState.LEADING).withRestart(new RestartStatus(true, null, "", false)),
                List.of(peer(B, changeOfB.apply(follower)), peer(REPLICA, follower), peer(WITNESS, witness)),
                Optional.of(new Members(0, List.copyOf(ALL), voters)));
    }

    private static NodeStatus plain(NodeState state) {
        return new NodeStatus(state, "", 5, A.id(), state == NodeState.LEADING, true, 9, 9, 0, 1, null, null, null)
                .withLinks(new NodeStatus.Links(ALL, ALL));
    }

    private static PeerStatus peer(Member member, NodeStatus status) {
        return new PeerStatus(member, true, status, Duration.ZERO, "");
    }

    private static Member member(String name, NodeKind kind) {
        return new Member(new NodeId(name), name, name, 1, 2, 3, kind);
    }
}
