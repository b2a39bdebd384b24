package io.shareddb.cluster.examples;

import io.shareddb.cluster.bootstrap.Bootstrap;
import io.shareddb.cluster.bootstrap.Bootstrap.BootstrapConfig;
import io.shareddb.cluster.bootstrap.Bootstrap.BootstrapEngine;
import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.peer.OperationClient;
import io.shareddb.cluster.peer.PeerClient;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.repair.SnapshotInstaller;
import io.shareddb.cluster.repair.SnapshotInstaller.SnapshotFetcher;
import io.shareddb.cluster.role.NodeRole;
import io.shareddb.cluster.role.Role;
import io.shareddb.cluster.role.RoleDependencies;
import io.shareddb.cluster.role.RoleSettings;
import io.shareddb.cluster.role.RoleStatus;
import io.shareddb.cluster.role.StaleReadPolicy;
import io.shareddb.cluster.role.StaleReadPolicy.LeaderlessTimer;
import io.shareddb.cluster.role.loop.SingleThreadRoleExecutor;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.role.CaptureSessionFactory;
import io.shareddb.engine.role.Clients;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.LeadershipListener;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.io.IdleDetector;
import io.shareddb.log.raft.RaftReplicatedLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Shows how to assemble a node by hand: how to form its cluster and how to run its life cycle. */
public final class OneNode {
    private OneNode() {}

    /** Forms a single-node cluster, or loads it if it was formed earlier. */
    public static Membership form(
            Path directory,
            PeerClient client,
            OperationClient operations,
            BootstrapEngine ownEngine,
            Consumer<String> waits)
            throws InterruptedException {
        StateStore store = new FileStateStore(directory);
        LocalNode local = LocalNode.open(store, "node1"); // The id is generated once, at the first start.
        Member own = new Member(local.id(), "node1", "127.0.0.1", 3307, 7071, 8008);
        Bootstrap bootstrap = new Bootstrap(
                local,
                own,
                new BootstrapConfig("shop", 1, Duration.ofMillis(200), ""),
                Set::of, // There are no peers to discover.
                client,
                () -> UUID.randomUUID().toString(),
                ownEngine,
                operations,
                store,
                start -> RaftReplicatedLog.reset(
                        directory.resolve("log"), start.position(), start.members(), start.payload()));
        return bootstrap.form(waits); // Blocks until every member has accepted the plan.
    }

    /**
     * Starts the node's life cycle.
     *
     * @return the source of the node's status
     */
    public static RoleStatus start(
            Membership membership,
            Member own,
            StateStore store,
            Path directory,
            EngineProcess engine,
            ReplicatedLog log,
            CaptureSessionFactory captures,
            Supplier<RelayAddress> relay,
            SnapshotFetcher fetcher,
            Supplier<List<PeerStatus>> peers,
            Supplier<Optional<Members>> members,
            Clients clients,
            Consumer<RoleView> proxy) {
        Leadership leadership = new Leadership();
        LogHistory history = new LogHistory(directory.resolve("history"), List.of(engine.family()), log, leadership);
        IdleDetector idleDetector = new IdleDetector();
        history.addObserver((seq, events) -> idleDetector.recordActivity());
        RoleDependencies dependencies = new RoleDependencies(
                own.id(),
                engine,
                log,
                () -> log.start(history),
                history,
                captures,
                relay,
                new SnapshotInstaller(peers, () -> history.firstSeq() - 1, fetcher),
                store,
                peers,
                (address, position) -> CompletableFuture.completedFuture(false), // No other node can take over.
                clients,
                idleDetector,
                Optional.ofNullable(membership.adopted()),
                ""); // Without a boot id, a leading engine syncs each commit.
        NodeRole role = new NodeRole(dependencies, RoleSettings.defaults(), new SingleThreadRoleExecutor("node1"));
        LeaderlessTimer absence = new LeaderlessTimer(System::nanoTime);
        leadership.passTo(role);
        role.addListener(absence);
        role.addListener(proxy); // The proxy fences writes when the view is no longer writable.
        role.start(); // role.close() transfers leadership and stops the engine.
        return new RoleStatus(
                role,
                dependencies,
                new StaleReadPolicy(own.id(), absence, Optional.of(Duration.ofSeconds(10)), members, peers));
    }

    /** Forwards leadership events to the role, which is created after the log's listener. Thread-safe. */
    private static final class Leadership implements LeadershipListener {
        private volatile @Nullable Role role;

        void passTo(Role newRole) {
            role = newRole;
        }

        private void forward(Consumer<LeadershipListener> event) {
            Role target = role;
            if (target != null) {
                event.accept(target.leadershipListener());
            }
        }

        @Override
        public void onLeader(long term) {
            forward(target -> target.onLeader(term));
        }

        @Override
        public void onNotLeader(long term) {
            forward(target -> target.onNotLeader(term));
        }

        @Override
        public void onLeaderChanged(Optional<NodeId> leader, long term) {
            forward(target -> target.onLeaderChanged(leader, term));
        }

        @Override
        public void onReseedRequired(long firstAvailable) {
            forward(target -> target.onReseedRequired(firstAvailable));
        }

        @Override
        public void onFatal(Throwable cause) {
            forward(target -> target.onFatal(cause));
        }
    }
}
