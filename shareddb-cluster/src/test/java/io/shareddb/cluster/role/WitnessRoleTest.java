package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.cluster.FakeLog;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.StaleReadPolicy.LeaderlessTimer;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a node without an engine follows, votes, and leads only as long as necessary. */
class WitnessRoleTest {
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final Duration SHORT_DELAY = Duration.ofMillis(100);

    private final FakeLog log = new FakeLog();
    private final ManualRoleExecutor executor = new ManualRoleExecutor();
    private final List<PeerStatus> peers = new ArrayList<>();
    private final List<String> startedComponents = new ArrayList<>();
    private WitnessRole role;

    @BeforeEach
    void start() {
        StaleReadPolicy staleReadPolicy = new StaleReadPolicy(
                FakeLog.LOCAL_ID, new LeaderlessTimer(executor::nanoTime), Optional.empty(), Optional::empty, List::of);
        role = new WitnessRole(
                new WitnessRole.Dependencies(
                        FakeLog.LOCAL_ID,
                        log,
                        () -> startedComponents.add("log"),
                        new FakeHistory(() -> {}),
                        () -> peers),
                RoleSettings.defaults(),
                executor,
                staleReadPolicy);
        peers.add(peer(B, NodeKind.FULL, NodeState.FOLLOWING));
        peers.add(peer(C, NodeKind.FULL, NodeState.FOLLOWING));
        role.start();
        executor.advance(SHORT_DELAY);
    }

    private static PeerStatus peer(NodeId id, NodeKind kind, NodeState state) {
        return new PeerStatus(
                new Member(id, id.value(), "h", 1, 2, 3, kind),
                true,
                new NodeStatus(state, "", 1, null, false, true, 9, 9, 0, 1, null, null, null),
                Duration.ZERO,
                "");
    }

    @Test
    void followsWithoutServing() {
        role.leadershipListener().onLeaderChanged(Optional.of(B), 4);
        executor.advance(SHORT_DELAY);
        assertThat(startedComponents).containsExactly("log");
        assertThat(role.view().state()).isEqualTo(NodeState.FOLLOWING);
        assertThat(role.status().readable()).isFalse();
        assertThat(role.status().leader()).isEqualTo(B);
        assertThatThrownBy(() -> role.transferLeadership(Optional.empty(), false)
                        .toCompletableFuture()
                        .join())
                .hasMessageContaining("witness");
    }

    @Test
    void reportsMissingCompactedEntriesUntilItReceivesThem() {
        log.commitIndex = 11;
        role.leadershipListener().onReseedRequired(20);
        executor.advance(SHORT_DELAY);
        assertThat(role.view().state()).isEqualTo(NodeState.STARTING);
        assertThat(role.view().reason()).contains("no other node retains");
        log.commitIndex = 19;
        executor.advance(Duration.ofSeconds(1));
        assertThat(role.view().state()).isEqualTo(NodeState.FOLLOWING);
    }

    @Test
    void electedWitnessTriesEachCandidateUntilTransferSucceeds() {
        role.leadershipListener().onLeaderChanged(Optional.of(FakeLog.LOCAL_ID), 4);
        role.leadershipListener().onLeader(4);
        executor.advance(Duration.ofMillis(1));
        assertThat(log.transfers).containsExactly(B);
        assertThat(role.view().writable()).isFalse();
        assertThat(role.view().reason()).contains("transferring leadership");
        executor.advance(Duration.ofSeconds(1));
        assertThat(log.transfers).as("the candidates are tried in turn").startsWith(B, C, B);

        log.transfersSucceed = true;
        log.onTransfer = to -> {
            role.leadershipListener().onNotLeader(4);
            role.leadershipListener().onLeaderChanged(Optional.of(to), 5);
        };
        executor.advance(Duration.ofSeconds(2));
        int attempts = log.transfers.size();
        executor.advance(Duration.ofSeconds(20));
        assertThat(log.transfers).hasSize(attempts);
        assertThat(role.view().reason()).isEmpty();
    }

    @Test
    void witnessesAndReseedingNodesAreNotCandidates() {
        peers.set(0, peer(B, NodeKind.WITNESS, NodeState.FOLLOWING));
        role.leadershipListener().onLeader(4);
        executor.advance(Duration.ofMillis(1));
        assertThat(log.transfers).containsExactly(C);
        peers.set(1, peer(C, NodeKind.FULL, NodeState.RESEEDING));
        executor.advance(Duration.ofSeconds(20));
        assertThat(log.transfers).containsExactly(C);
        peers.set(1, peer(C, NodeKind.FULL, NodeState.FOLLOWING));
        executor.advance(Duration.ofSeconds(20));
        assertThat(log.transfers).hasSizeGreaterThan(1).containsOnly(C);
    }

    @Test
    void leadingWitnessTransfersLeadershipBeforeStopping() {
        log.transfersSucceed = true;
        log.members = Members.ofVoters(List.of(FakeLog.LOCAL_ID));
        role.leadershipListener().onLeader(4);
        executor.advance(SHORT_DELAY);
        assertThat(log.transfers).as("there is no candidate").isEmpty();
        log.members = Members.ofVoters(List.of(FakeLog.LOCAL_ID, B));
        log.onTransfer = to -> role.leadershipListener().onNotLeader(4);
        CompletableFuture<Void> stopped = role.stop().toCompletableFuture();
        executor.advance(Duration.ofSeconds(5));
        assertThat(log.transfers).containsExactly(B);
        assertThat(stopped).isDone();
        assertThat(role.view().state()).isEqualTo(NodeState.STOPPED);
    }
}
