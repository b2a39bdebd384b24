package io.shareddb.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.FakeLog;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.MemoryStateStore;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationClient.JoinRequest;
import io.shareddb.cluster.peer.OperationClient.JoinResult;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.PeerClient;
import io.shareddb.cluster.peer.PeerException;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.EngineContent;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.EngineProbeResult;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.LogSegment;
import io.shareddb.log.LogStart;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MembershipManagerTest {
    private static final long MAX_REPLAY_BYTES = 1_000_000;

    private final Member a = member("a", 1, NodeKind.FULL);
    private final Member b = member("b", 2, NodeKind.FULL);
    private final Member c = member("c", 3, NodeKind.FULL);
    private final Member d = member("d", 4, NodeKind.FULL);
    private final Membership formation = new Membership("c1", "shop", List.of(a, b, c), null, List.of());
    private final FakeLog log = new FakeLog();
    private final MemberDirectory directory = new MemberDirectory(formation, a, new MemoryStateStore());
    private final Map<NodeId, PeerStatus> peers = new HashMap<>();
    private final Map<PeerAddress, Member> reachableNodes = new HashMap<>();
    private final List<String> removals = new ArrayList<>();
    private @Nullable EngineProbeResult reportedEngine; // The engine that a joining node reports.
    private final MembershipManager manager = manager(Optional.of(Duration.ofSeconds(60)));

    @BeforeEach
    void lead() {
        log.term = 3;
        log.leader = Optional.of(a.id());
        log.commitIndex = 5_000;
        log.lastIndex = 5_000;
    }

    private static Member member(String id, int number, NodeKind kind) {
        return new Member(
                new NodeId(id), "node" + number, "127.0.0.1", 3306 + number, 7070 + number, 8007 + number, kind);
    }

    private MembershipManager manager(Optional<Duration> replaceAfter) {
        return manager(3, replaceAfter);
    }

    private MembershipManager manager(int size, Optional<Duration> replaceAfter) {
        return new MembershipManager(
                a,
                formation,
                log,
                () -> Optional.of(log.state()),
                directory,
                () -> List.copyOf(peers.values()),
                new FakePeerClient(),
                new MembershipManager.Settings(size, replaceAfter, MAX_REPLAY_BYTES),
                () -> Optional.of(EngineKind.of("MariaDB", "11.4.5-MariaDB-log").withVariant("names=0")),
                removals::add);
    }

    private final class FakePeerClient implements PeerClient {
        @Override
        public CompletionStage<PeerReport> fetchReport(PeerAddress address) {
            Member responder = reachableNodes.get(address);
            return responder == null
                    ? CompletableFuture.failedFuture(
                            new PeerException(PeerException.Reason.UNREACHABLE, address + ": connection refused"))
                    : CompletableFuture.completedFuture(reportFrom(responder, null));
        }

        @Override
        public CompletionStage<Membership> propose(PeerAddress address, Membership plan) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Member> announce(PeerAddress address, Member self) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void voterThatRestartsAsAReplicaLosesItsVoteWhileTwoWorkingVotersRemain() {
        log.matchIndexes.putAll(Map.of(b.id(), log.commitIndex, c.id(), log.commitIndex));
        setReachable(member("b", 2, NodeKind.REPLICA), NodeState.FOLLOWING);
        setReachable(c, NodeState.FAILED);
        tick(2);
        setReachable(member("c", 3, NodeKind.WITNESS), NodeState.FOLLOWING);
        tick(2);
        assertThat(log.changes).isEmpty();

        setReachable(c, NodeState.FOLLOWING);
        tick(2);
        setReachable(member("c", 3, NodeKind.REPLICA), NodeState.FOLLOWING);
        tick(2);

        assertThat(log.changes).containsExactly("DEMOTE b");
        assertThat(log.members.all()).hasSize(3);
    }

    @Test
    void nodeWithIncompatibleEngineIsRejected() {
        reachableNodes.put(d.clusterAddress(), d);
        reportedEngine = new EngineProbeResult(EngineKind.of("MySQL", "9.7.4"), EngineContent.EMPTY, null);
        assertThat(refusalMessage(join(d)))
                .contains(
                        "its engine is MySQL 9.7.4, but the cluster uses MariaDB 11.4.5 (expected: any MariaDB 11.4)");
        reportedEngine = new EngineProbeResult(EngineKind.of("MariaDB", "11.8.2-MariaDB"), EngineContent.EMPTY, null);
        assertThat(refusalMessage(join(d))).contains("its engine is MariaDB 11.8.2");
        reportedEngine = new EngineProbeResult(
                EngineKind.of("MariaDB", "11.4.5").withVariant("names=2"), EngineContent.EMPTY, null);
        assertThat(refusalMessage(join(d))).contains("the engines run with names=0 and with names=2");
        assertThat(log.changes).isEmpty();
        reportedEngine = new EngineProbeResult(EngineKind.of("MariaDB", "11.4.9-MariaDB"), EngineContent.EMPTY, null);
        join(d).join();
        assertThat(log.changes).containsExactly("ADD d");
    }

    private PeerReport reportFrom(Member reporter, @Nullable Members members) {
        return new PeerReport(
                "shop",
                3,
                reporter,
                formation,
                true,
                reportedEngine,
                null,
                status(NodeState.FOLLOWING),
                members,
                List.of(),
                null,
                null,
                null,
                null);
    }

    private static NodeStatus status(NodeState state) {
        return new NodeStatus(state, "", 3, null, false, true, 9, 9, 0, 1, null, null, null);
    }

    private void setReachable(Member member, NodeState state) {
        reachableNodes.put(member.clusterAddress(), member);
        peers.put(member.id(), new PeerStatus(member, true, status(state), Duration.ZERO, ""));
    }

    private void setUnreachable(Member member, Duration age) {
        reachableNodes.remove(member.clusterAddress());
        peers.put(member.id(), new PeerStatus(member, false, status(NodeState.FOLLOWING), age, "connection refused"));
    }

    private CompletableFuture<JoinResult> join(Member member) {
        return manager.join(new JoinRequest("shop", member, false, false)).toCompletableFuture();
    }

    private static String refusalMessage(CompletionStage<?> stage) {
        return String.valueOf(stage.toCompletableFuture()
                .handle((done, failure) -> {
                    Throwable cause = failure != null && failure.getCause() != null ? failure.getCause() : failure;
                    return cause instanceof OperationException ? cause.getMessage() : "unexpected failure: " + cause;
                })
                .join());
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            manager.tick(node -> true);
        }
    }

    @Test
    void newNodeJoinsAsLearnerAndIsPromotedOnceCaughtUp() {
        setReachable(b, NodeState.FOLLOWING);
        setReachable(c, NodeState.FOLLOWING);
        reachableNodes.put(d.clusterAddress(), d);
        JoinResult result = join(d).join();
        assertThat(result.formation()).isEqualTo(formation);
        assertThat(join(d)).as("a repeated request").isCompleted();
        assertThat(log.changes).containsExactly("ADD d");

        setReachable(d, NodeState.RESEEDING);
        log.matchIndexes.put(d.id(), log.commitIndex);
        tick(2);
        setReachable(d, NodeState.FOLLOWING);
        log.matchIndexes.put(d.id(), 10L);
        tick(2);
        assertThat(log.changes)
                .as("no promotion while the node's engine or log is behind")
                .containsExactly("ADD d");
        log.matchIndexes.put(d.id(), log.commitIndex - 5);
        tick(3);
        assertThat(log.changes).containsExactly("ADD d", "PROMOTE d");
        assertThat(directory.members()).containsExactly(a, b, c, d);
    }

    @Test
    void logOfNewNodeStartsAtLatestSnapshot() {
        log.firstIndex = 3_000;
        reachableNodes.put(d.clusterAddress(), d);
        assertThat(refusalMessage(join(d))).contains("has no marker");
        log.start = Optional.of(new LogStart(new Position(2, 3_500), log.members, ByteBuffer.wrap(new byte[] {4})));
        JoinResult.Start start = Objects.requireNonNull(join(d).join().start()); // The node is already a member.
        assertThat(start.index()).isEqualTo(3_500);
    }

    @Test
    void logOfEmptyNodeStartsAtCurrentIndexIfReplayIsTooLarge() {
        reachableNodes.put(d.clusterAddress(), d);
        JoinRequest empty = new JoinRequest("shop", d, true, false);
        assertThat(manager.join(empty).toCompletableFuture().join().start()).isNull();
        log.files = List.of(new LogSegment(1, MAX_REPLAY_BYTES + 1), new LogSegment(4_000, 64 << 20));
        assertThat(manager.join(empty).toCompletableFuture().join().start())
                .extracting(JoinResult.Start::index)
                .isEqualTo(log.commitIndex);
        assertThat(join(d).join().start())
                .as("a non-empty engine continues from its position")
                .isNull();
        log.files = List.of(new LogSegment(3_000, 1_000));
        log.firstIndex = 3_000;
        assertThat(manager.join(empty).toCompletableFuture().join().start())
                .as("the log is compacted")
                .extracting(JoinResult.Start::index)
                .isEqualTo(log.commitIndex);
    }

    @Test
    void replicaNeverVotes() {
        Member replica = member("r", 5, NodeKind.REPLICA);
        reachableNodes.put(replica.clusterAddress(), replica);
        join(replica).join();
        setReachable(replica, NodeState.FOLLOWING);
        log.matchIndexes.put(replica.id(), log.commitIndex);
        tick(3);
        assertThat(log.changes).containsExactly("ADD r");
    }

    @Test
    void nodeThatLostItsDiskReplacesItsFormerId() {
        Member replacement = member("c2", 3, NodeKind.FULL);
        setReachable(b, NodeState.FOLLOWING);
        setReachable(c, NodeState.FOLLOWING);
        reachableNodes.put(replacement.clusterAddress(), replacement);
        assertThat(refusalMessage(join(replacement))).contains("was reachable a moment ago");
        setUnreachable(c, Duration.ofSeconds(2));
        reachableNodes.put(replacement.clusterAddress(), replacement);
        join(replacement).join();
        assertThat(log.changes).containsExactly("REMOVE c", "ADD c2");
        tick(1);
        assertThat(directory.members()).extracting(Member::id).containsExactly(a.id(), b.id(), replacement.id());
    }

    @Test
    void newLeaderCompletesInterruptedReplacement() {
        Member replacement = member("c2", 3, NodeKind.FULL);
        setUnreachable(c, Duration.ofSeconds(2));
        reachableNodes.put(replacement.clusterAddress(), replacement);
        log.members = new Members(7, List.of(a.id(), b.id()), List.of(a.id(), b.id())); // c was already removed.
        join(replacement).join();
        assertThat(log.changes).containsExactly("ADD c2");
    }

    @Test
    void unreachableOrForeignNodeIsRejected() {
        assertThat(refusalMessage(join(d)))
                .contains("does not answer at its advertised address 127.0.0.1:7074", "ADVERTISE_HOST");
        reachableNodes.put(d.clusterAddress(), b);
        assertThat(refusalMessage(join(d))).contains("another node answers there");
        assertThat(refusalMessage(manager.join(new JoinRequest("office", d, true, false))))
                .contains("CLUSTER_NAME");
        log.leader = Optional.empty();
        assertThat(refusalMessage(join(d))).contains("is not the leader");
        assertThat(log.changes).isEmpty();
    }

    @Test
    void removalRequiresRemainingQuorumUnlessForced() {
        setReachable(b, NodeState.FOLLOWING);
        setUnreachable(c, Duration.ofSeconds(5));
        assertThat(refusalMessage(manager.remove(b.id(), false))).contains("only 1 of 2 voters are reachable");
        assertThat(refusalMessage(manager.remove(a.id(), false))).contains("shareddb cluster switchover");
        assertThat(manager.remove(c.id(), false)).isCompleted();
        assertThat(manager.remove(c.id(), false)).as("a repeated request").isCompleted();
        assertThat(log.changes).containsExactly("REMOVE c");
        setUnreachable(b, Duration.ofSeconds(5));
        assertThat(manager.remove(b.id(), true)).isCompleted();
    }

    @Test
    void engineNeededForReseedIsNotRemovedUnlessForced() {
        setReachable(b, NodeState.FOLLOWING);
        setReachable(c, NodeState.RESEEDING);
        assertThat(refusalMessage(manager.remove(b.id(), false)))
                .contains("without b only 1 of 2 engines is known to be up to date", "wait for node3");
        assertThat(manager.remove(c.id(), false))
                .as("the node has no up-to-date engine")
                .isCompleted();
        assertThat(log.changes).containsExactly("REMOVE c");

        log.members = Members.ofVoters(List.of(a.id(), b.id(), c.id()));
        assertThat(manager.remove(b.id(), true)).isCompleted();
    }

    @Test
    void nodesWithUnusableLogsAreReplacedOneAtATime() {
        setReachable(b, NodeState.FOLLOWING);
        setReachable(c, NodeState.FAILED);
        assertThat(manager.replace(c.id(), "disk")).isCompleted();
        assertThat(manager.replace(c.id(), "disk")).as("a repeated request").isCompleted();
        assertThat(refusalMessage(manager.replace(b.id(), "disk")))
                .contains("only 1 voters are left", "add voters first");
        assertThat(log.changes).containsExactly("REMOVE c");

        Member replacement = member("c2", 3, NodeKind.FULL);
        reachableNodes.put(replacement.clusterAddress(), replacement);
        join(replacement).join();
        assertThat(refusalMessage(manager.replace(b.id(), "disk")))
                .as("the replacement is not a voter yet")
                .contains("only 1");
        setReachable(replacement, NodeState.FOLLOWING);
        log.matchIndexes.put(replacement.id(), log.commitIndex);
        tick(2);
        assertThat(manager.replace(b.id(), "disk")).isCompleted();
        assertThat(log.changes).containsExactly("REMOVE c", "ADD c2", "PROMOTE c2", "REMOVE b");
    }

    /** No voter will replace a node that an administrator removed, so waiting would not help. */
    @Test
    void shrunkClusterReplacesNodeIfAllOtherVotersAreReachable() {
        MembershipManager fiveNodeManager = manager(5, Optional.empty());
        log.members = Members.ofVoters(List.of(a.id(), b.id(), c.id()));
        setReachable(b, NodeState.FAILED);
        setUnreachable(c, Duration.ofSeconds(5));
        assertThat(refusalMessage(fiveNodeManager.replace(b.id(), "disk")))
                .contains("only 2 voters are left, of which 1 are reachable");
        setReachable(c, NodeState.FOLLOWING);
        assertThat(fiveNodeManager.replace(b.id(), "disk")).isCompleted();
        assertThat(log.changes).containsExactly("REMOVE b");
    }

    @Test
    void nodeNeededForQuorumIsNotReplaced() {
        log.members = Members.ofVoters(List.of(a.id(), b.id(), c.id(), d.id()));
        setReachable(b, NodeState.FAILED);
        setUnreachable(c, Duration.ofSeconds(5));
        setUnreachable(d, Duration.ofSeconds(5));
        assertThat(refusalMessage(manager.replace(b.id(), "disk"))).contains("only 1 of 3 voters are reachable");
        log.leader = Optional.empty();
        assertThat(refusalMessage(manager.replace(b.id(), "disk"))).contains("is not the leader");
        assertThat(log.changes).isEmpty();
    }

    @Test
    void unreachableVoterIsRemovedOnceEnoughVotersRemain() {
        setReachable(b, NodeState.FOLLOWING);
        setUnreachable(c, Duration.ofMinutes(5));
        tick(2);
        assertThat(log.changes).as("too few voters would remain").isEmpty();
        reachableNodes.put(d.clusterAddress(), d);
        join(d).join();
        setReachable(d, NodeState.FOLLOWING);
        log.matchIndexes.put(d.id(), log.commitIndex);
        tick(3);
        assertThat(log.changes).containsExactly("ADD d", "PROMOTE d", "REMOVE c");
        assertThat(log.members.voters()).containsExactly(a.id(), b.id(), d.id());
    }

    @Test
    void unreachableVoterStaysWithoutQuorumOrIfEvictionIsDisabled() {
        log.members = Members.ofVoters(List.of(a.id(), b.id(), c.id(), d.id()));
        setUnreachable(b, Duration.ofMinutes(5));
        setUnreachable(c, Duration.ofMinutes(5));
        tick(2);
        assertThat(log.changes)
                .as("the leader alone is not a quorum of three voters")
                .isEmpty();
        setReachable(b, NodeState.FOLLOWING);
        setReachable(d, NodeState.FOLLOWING);
        manager(Optional.empty()).tick(node -> true);
        assertThat(log.changes).isEmpty();
    }

    @Test
    void voterMissingCompactedEntriesDoesNotCountTowardQuorum() {
        log.firstIndex = 3_000;
        setReachable(b, NodeState.FOLLOWING);
        setReachable(c, NodeState.FOLLOWING);
        log.matchIndexes.put(c.id(), 2_998L);
        assertThat(refusalMessage(manager.remove(b.id(), false))).contains("only 1 of 2 voters are reachable");
        log.matchIndexes.put(c.id(), 2_999L);
        assertThat(manager.remove(b.id(), false)).isCompleted();
    }

    @Test
    void reachableMemberCountsOnlyIfTheLogReplicatesToIt() {
        log.members = new Members(7, List.of(a.id(), b.id(), c.id(), d.id()), List.of(a.id(), b.id(), c.id()));
        for (Member member : List.of(b, c, d)) {
            setReachable(member, NodeState.FOLLOWING);
            log.matchIndexes.put(member.id(), log.commitIndex);
        }
        log.outOfSync.addAll(List.of(c.id(), d.id()));
        tick(2);
        assertThat(refusalMessage(manager.remove(b.id(), false))).contains("only 1 of 2 voters");
        assertThat(log.changes).isEmpty();
    }

    @Test
    void refusedChangeIsRetried() {
        log.members = new Members(7, List.of(a.id(), b.id(), d.id()), List.of(a.id(), b.id()));
        setReachable(d, NodeState.FOLLOWING);
        log.matchIndexes.put(d.id(), log.commitIndex);
        log.acceptsChanges = false;
        tick(1);
        log.acceptsChanges = true;
        tick(1);
        assertThat(log.changes).containsExactly("PROMOTE d", "PROMOTE d");
    }

    @Test
    void nodeLearnsOfItsRemovalFromPeers() {
        log.members = new Members(20, List.of(a.id(), b.id()), List.of(a.id(), b.id()));
        manager.onPeerReport(reportFrom(b, new Members(10, List.of(b.id()), List.of(b.id()))));
        assertThat(removals).as("an outdated report").isEmpty();
        manager.onPeerReport(reportFrom(b, new Members(30, List.of(a.id(), b.id()), List.of(b.id()))));
        assertThat(removals).isEmpty();
        manager.onPeerReport(reportFrom(b, new Members(31, List.of(b.id()), List.of(b.id()))));
        assertThat(removals).isNotEmpty();
    }

    @Test
    void laggingNodeLearnsOfNewMembersFromPeers() {
        log.members = new Members(20, List.of(a.id(), b.id()), List.of(a.id(), b.id()));
        manager.tick(node -> true);
        manager.onPeerReport(reportFrom(b, new Members(30, List.of(a.id(), d.id()), List.of(a.id(), d.id()))));
        manager.tick(node -> true);
        directory.addIfAbsent(d);
        assertThat(directory.members()).containsExactly(a, d);
        log.members = new Members(40, List.of(a.id(), b.id(), d.id()), List.of(a.id(), b.id(), d.id()));
        manager.tick(node -> true);
        directory.addIfAbsent(b);
        assertThat(directory.members()).containsExactly(a, b, d);
    }

    @Test
    void nodeLeftOutOfRecoveryStops() {
        Membership successor = formation.replacedBy("another-id");
        PeerReport report = new PeerReport(
                "shop",
                3,
                b,
                successor,
                true,
                null,
                null,
                status(NodeState.LEADING),
                log.members,
                List.of(),
                null,
                null,
                null,
                null);
        manager.onPeerReport(report);
        assertThat(removals)
                .singleElement()
                .asString()
                .startsWith("was left behind: ")
                .contains(b.describe());
        assertThat(successor.replacedBy("a-third-id").replaces()).containsExactly(formation.clusterId(), "another-id");
    }

    @Test
    void nodeLeavesTheLogOnlyAfterItsEngineIsReleased() {
        setReachable(b, NodeState.FOLLOWING);
        setReachable(c, NodeState.FOLLOWING);
        manager.beforeChange(change -> CompletableFuture.failedFuture(new OperationException("no primary")));
        assertThat(refusalMessage(manager.remove(c.id(), false))).isEqualTo("no primary");

        CompletableFuture<Void> released = new CompletableFuture<>();
        manager.beforeChange(change -> released);
        CompletionStage<Members> removal = manager.remove(c.id(), false);
        assertThat(log.changes).isEmpty();
        released.complete(null);
        assertThat(removal).isCompleted();
        assertThat(log.changes).containsExactly("REMOVE c");
    }

    @Test
    void removalIsRefusedIfTheMembershipChangedAfterItsChecks() {
        setReachable(b, NodeState.FOLLOWING);
        setReachable(c, NodeState.FOLLOWING);
        CompletableFuture<Void> released = new CompletableFuture<>();
        manager.beforeChange(
                change -> change.node().equals(c.id()) ? released : CompletableFuture.completedFuture(null));
        CompletionStage<Members> slow = manager.remove(c.id(), false);
        assertThat(manager.remove(b.id(), false)).isCompleted();

        released.complete(null);
        assertThat(refusalMessage(slow)).doesNotStartWith("unexpected").contains("cannot change members now");
        assertThat(log.members.voters()).containsExactly(a.id(), c.id());
    }

    @Test
    void witnessAndFormerMemberDoNotCountAsUpToDateEngines() {
        Member witness = member("w", 5, NodeKind.WITNESS);
        log.members = Members.ofVoters(List.of(a.id(), b.id(), c.id(), witness.id()));
        setReachable(b, NodeState.FOLLOWING);
        setReachable(c, NodeState.RESEEDING);
        setReachable(d, NodeState.FOLLOWING);
        setReachable(witness, NodeState.FOLLOWING);
        assertThat(refusalMessage(manager.remove(b.id(), false))).contains("only 1 of 2 engines");
        assertThat(log.changes).isEmpty();
    }

    @Test
    void failedEngineCanBeRemovedWhileAnotherIsReseeded() {
        setReachable(b, NodeState.FAILED);
        setReachable(c, NodeState.RESEEDING);
        assertThat(manager.remove(b.id(), false)).isCompleted();
    }

    @Test
    void fiveVotersReplaceANodeWhileAnotherIsUnreachable() {
        Member e = member("e", 5, NodeKind.FULL);
        log.members = Members.ofVoters(List.of(a.id(), b.id(), c.id(), d.id(), e.id()));
        setReachable(b, NodeState.FAILED);
        setReachable(c, NodeState.FOLLOWING);
        setReachable(d, NodeState.FOLLOWING);
        setUnreachable(e, Duration.ofSeconds(5));
        assertThat(manager(5, Optional.empty()).replace(b.id(), "disk")).isCompleted();
    }

    @Test
    void outdatedReportDoesNotHideANewMember() {
        manager.onPeerReport(reportFrom(b, new Members(30, List.of(a.id(), d.id()), List.of(a.id(), d.id()))));
        manager.onPeerReport(reportFrom(c, new Members(20, List.of(a.id(), c.id()), List.of(a.id(), c.id()))));
        tick(1);
        directory.addIfAbsent(d);
        assertThat(directory.members()).containsExactly(a, d);
    }
}
