package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.FakeLog;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemoryStateStore;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.Condition;
import io.shareddb.cluster.peer.NodeStatus.EngineSummary;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.repair.SnapshotInstaller;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.role.Clients;
import io.shareddb.engine.role.Clients.Work;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.IdleDetector;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** One node of a three-node cluster, with fake collaborators that the test controls. */
final class RoleFixture {
    static final NodeId LOCAL_ID = FakeLog.LOCAL_ID;
    static final NodeId PEER_ID = new NodeId("b");
    static final Duration LONG_TIMEOUT = Duration.ofMinutes(2);

    final ManualRoleExecutor executor = new ManualRoleExecutor();
    final IdleDetector idleDetector = new IdleDetector(executor::nanoTime);
    final FakeHistory history = new FakeHistory(idleDetector::recordActivity);
    final FakeLog log = new FakeLog();
    final FakeEngine engine = new FakeEngine(history, executor);
    final MemoryStateStore store = new MemoryStateStore();
    final List<RoleView> views = new ArrayList<>();
    final List<PeerStatus> peers = new ArrayList<>();
    List<Work> activity = List.of();
    Runnable onActivityQuery = () -> {};
    Predicate<String> peerHasApplied = position -> true;
    int lostStatements;
    boolean logStarted;
    String bootId = "";
    Optional<NodeId> adopted = Optional.empty();
    String snapshot = "";
    NodeRole role;

    RoleFixture() {
        engine.empty = false;
        role = newRole();
    }

    private final Clients clients = new Clients() {
        @Override
        public int pollWriterCount() {
            return 0;
        }

        @Override
        public int pollLostStatementCount() {
            return lostStatements;
        }

        @Override
        public CompletionStage<List<Work>> unfinishedWork() {
            onActivityQuery.run();
            return CompletableFuture.completedFuture(activity);
        }
    };

    /** Creates a new role on the same persistent state, as a restart of the operator does. */
    NodeRole newRole() {
        executor.close(); // Pending tasks of the previous role are lost with its process.
        RoleDependencies dependencies = new RoleDependencies(
                LOCAL_ID,
                engine,
                log,
                () -> logStarted = true,
                history,
                engine,
                () -> new RelayAddress("127.0.0.1", 3399, new Credentials("relay", "secret")),
                new SnapshotInstaller(() -> peers, () -> 0, (donor, format) -> {
                    if (snapshot.isEmpty()) {
                        throw new IOException("the donor has no snapshot");
                    }
                    return new ByteArrayInputStream(snapshot.getBytes(StandardCharsets.UTF_8));
                }),
                store,
                () -> peers,
                (address, position) -> CompletableFuture.completedFuture(peerHasApplied.test(position)),
                clients,
                idleDetector,
                adopted,
                bootId);
        role = new NodeRole(dependencies, RoleSettings.defaults(), executor);
        role.addListener(views::add);
        return role;
    }

    /** Adds a follower that can provide snapshots. */
    void addDonor() {
        addDonor(0);
    }

    /** Adds a follower that can provide snapshots and has applied the history up to {@code appliedSeq}. */
    void addDonor(long appliedSeq) {
        Member donor = new Member(PEER_ID, "node2", "127.0.0.1", 3308, 7072, 8009);
        NodeStatus status = new NodeStatus(
                NodeState.FOLLOWING, "", 1, null, false, true, appliedSeq, appliedSeq, 0, 1, null, null, null);
        peers.add(new PeerStatus(donor, true, status, Duration.ZERO, ""));
    }

    /** Adds a peer that reports itself as the leader and has committed up to {@code committedSeq}. */
    void addLeader(long epoch, long committedSeq) {
        Member leader = new Member(PEER_ID, "node2", "127.0.0.1", 3308, 7072, 8009);
        NodeStatus status = new NodeStatus(
                NodeState.LEADING, "", epoch, PEER_ID, true, true, committedSeq, committedSeq, 0, 1, null, null, null);
        peers.add(new PeerStatus(leader, true, status, Duration.ZERO, ""));
    }

    /** Adds a follower whose engine has the given version. */
    void addFollower(String version) {
        Member follower = new Member(PEER_ID, "node2", "127.0.0.1", 3308, 7072, 8009);
        EngineSummary engine = new EngineSummary("MariaDB", version, 1, 3306);
        NodeStatus status =
                new NodeStatus(NodeState.FOLLOWING, "", 1, null, false, true, 0, 0, 0, 1, engine, null, null);
        peers.add(new PeerStatus(follower, true, status, Duration.ZERO, ""));
    }

    /** Sets the report of a reachable peer that knows this node as the leader. */
    void report(String id, NodeState state, long appliedSeq, Condition... conditions) {
        NodeStatus status = new NodeStatus(
                state,
                "",
                1,
                LOCAL_ID,
                state == NodeState.LEADING,
                state != NodeState.RESEEDING,
                history.committed().seq(),
                appliedSeq,
                0,
                1,
                null,
                null,
                null,
                Set.of(conditions),
                0,
                null,
                null);
        peers.removeIf(peer -> peer.member().name().equals(id));
        peers.add(new PeerStatus(
                new Member(new NodeId(id), id, "127.0.0.1", 3308, 7072, 8009), true, status, Duration.ZERO, ""));
    }

    void start() {
        role.start();
        executor.advance(Duration.ofSeconds(1));
    }

    void elect(long term) {
        if (term < log.term) {
            return; // Terms never decrease.
        }
        log.term = term;
        log.leader = Optional.of(LOCAL_ID);
        role.leadershipListener().onLeaderChanged(log.leader, term);
        role.leadershipListener().onLeader(term);
    }

    /** Makes the other node the leader. */
    void depose(long newTerm) {
        long term = log.term;
        log.term = newTerm;
        log.leader = Optional.of(PEER_ID);
        role.leadershipListener().onLeaderChanged(log.leader, newTerm);
        role.leadershipListener().onNotLeader(term);
    }

    /** Makes the Raft leader step down without a successor. */
    void loseQuorum() {
        log.leader = Optional.empty();
        role.leadershipListener().onLeaderChanged(log.leader, log.term);
        role.leadershipListener().onNotLeader(log.term);
    }

    boolean isLeading() {
        return role.view().writable();
    }

    boolean isFollowing() {
        return role.view().state() == NodeState.FOLLOWING && engine.following;
    }

    void awaitLeading() {
        assertThat(executor.advanceUntil(this::isLeading, LONG_TIMEOUT))
                .as(this::describe)
                .isTrue();
        assertThat(engine.writable).as(this::describe).isTrue();
        assertThat(engine.capturing).as(this::describe).isTrue();
        assertThat(role.view().state()).isEqualTo(NodeState.LEADING);
    }

    void awaitFollowing() {
        assertThat(executor.advanceUntil(this::isFollowing, LONG_TIMEOUT))
                .as(this::describe)
                .isTrue();
        assertThat(engine.writable).as(this::describe).isFalse();
        assertThat(engine.capturing).as(this::describe).isFalse();
        assertThat(role.view().writable()).isFalse();
        assertThat(role.view().readable()).isTrue();
    }

    String describe() {
        return role.view() + " calls " + engine.calls + " transfers " + log.transfers;
    }
}
