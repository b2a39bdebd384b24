package io.shareddb.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.FakeLog;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemoryStateStore;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.repair.SnapshotInstaller;
import io.shareddb.cluster.role.StaleReadPolicy.LeaderlessTimer;
import io.shareddb.engine.role.Clients;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.IdleDetector;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Node {@code a} of a replica set with the voters {@code a}, {@code b} and {@code c}, on virtual time. */
abstract class ReplicaSetFixture {
    static final long TERM = 2;

    final ManualRoleExecutor executor = new ManualRoleExecutor();
    final FakeHistory history = new FakeHistory(() -> {});
    final FakeLog log = new FakeLog();
    final FakeReplicaSetEngine engine = new FakeReplicaSetEngine(history);
    final MemoryStateStore store = new MemoryStateStore();
    final Map<String, PeerStatus> peers = new TreeMap<>();
    final List<CompletableFuture<Long>> markers = new ArrayList<>();
    List<String> formerClusters = List.of();
    boolean logStarted;
    ReplicaSetRole role = newRole();

    void voters(String... names) {
        log.members = Members.ofVoters(Stream.of(names).map(NodeId::new).toList());
    }

    /** Lets healthy nodes report that they have applied {@code seq}. */
    void applied(long seq, String... names) {
        for (String name : names) {
            report(name, true, status(TERM, name.equals("b"), true, seq));
        }
    }

    void report(String name, boolean reachable, NodeStatus status) {
        Member member = new Member(new NodeId(name), name, name + ".example", 1, 2, 3);
        peers.put(name, new PeerStatus(member, reachable, status, Duration.ZERO, ""));
    }

    static NodeStatus status(long epoch, boolean writable, boolean readable, long seq) {
        NodeState state = writable ? NodeState.LEADING : NodeState.FOLLOWING;
        return new NodeStatus(state, "", epoch, null, writable, readable, seq, seq, 0, 1, null, null, null);
    }

    private CompletionStage<Long> requestMarker(PeerAddress address) {
        assertThat(address.host()).isEqualTo("b.example");
        assertThat(engine.isAlive())
                .as("the engine could acknowledge later writes")
                .isFalse();
        CompletableFuture<Long> marker = new CompletableFuture<>();
        markers.add(marker);
        return marker;
    }

    private ReplicaSetRole newRole() {
        RoleDependencies dependencies = new RoleDependencies(
                FakeLog.LOCAL_ID,
                engine,
                log,
                () -> logStarted = true,
                history,
                engine,
                () -> {
                    throw new AssertionError("a replica set needs no relay");
                },
                new SnapshotInstaller(List::of, () -> 0, (donor, format) -> InputStream.nullInputStream()),
                store,
                () -> List.copyOf(peers.values()),
                (address, position) -> {
                    throw new AssertionError("a replica set waits for its members itself");
                },
                new NoClients(),
                new IdleDetector(executor::nanoTime),
                Optional.empty(),
                "");
        StaleReadPolicy staleReads = new StaleReadPolicy(
                FakeLog.LOCAL_ID, new LeaderlessTimer(executor::nanoTime), Optional.empty(), Optional::empty, List::of);
        return new ReplicaSetRole(
                dependencies,
                engine,
                formerClusters,
                this::requestMarker,
                RoleSettings.defaults(),
                executor,
                staleReads);
    }

    /** Starts a new role on the same persistent state. */
    void startOperator() {
        executor.close();
        role = newRole();
        log.leader = Optional.of(new NodeId("b"));
        role.leadershipListener().onLeaderChanged(log.leader, TERM);
        role.start();
        executor.advance(Duration.ofSeconds(1));
    }

    private static final class NoClients implements Clients {
        @Override
        public int pollWriterCount() {
            return 0;
        }

        @Override
        public int pollLostStatementCount() {
            return 0;
        }

        @Override
        public CompletionStage<List<Work>> unfinishedWork() {
            return CompletableFuture.completedFuture(List.of());
        }
    }
}
