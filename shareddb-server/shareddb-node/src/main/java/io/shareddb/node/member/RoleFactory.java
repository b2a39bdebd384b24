package io.shareddb.node.member;

import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.policy.DonorPolicy;
import io.shareddb.cluster.repair.SnapshotInstaller;
import io.shareddb.cluster.role.NodeRole;
import io.shareddb.cluster.role.ReplicaSetRole;
import io.shareddb.cluster.role.Role;
import io.shareddb.cluster.role.RoleDependencies;
import io.shareddb.cluster.role.RoleSettings;
import io.shareddb.cluster.role.RoleStatus;
import io.shareddb.cluster.role.StaleReadPolicy;
import io.shareddb.cluster.role.WitnessRole;
import io.shareddb.cluster.role.loop.SingleThreadRoleExecutor;
import io.shareddb.engine.MachineBoot;
import io.shareddb.engine.ReplicaSetProcess;
import io.shareddb.engine.spi.EngineReplication;
import io.shareddb.node.lifecycle.Closer;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Creates the role that fits a member's engine. */
final class RoleFactory {
    /** A role, and the source of its status. */
    record Created(Role role, Supplier<NodeStatus> status) {}

    private final MemberContext node;
    private final MemberLog log;
    private final Runnable startLog;
    private final Supplier<List<PeerStatus>> peers;
    private final DonorPolicy donors;
    private final StaleReadPolicy staleReads;

    RoleFactory(
            MemberContext node,
            MemberLog log,
            Runnable startLog,
            Supplier<List<PeerStatus>> peers,
            DonorPolicy donors,
            StaleReadPolicy staleReads) {
        this.node = node;
        this.log = log;
        this.startLog = startLog;
        this.peers = peers;
        this.donors = donors;
        this.staleReads = staleReads;
    }

    /**
     * Creates the role and its thread.
     *
     * @param replication empty for a witness
     */
    Created create(Optional<EngineReplication> replication, Closer opened) {
        SingleThreadRoleExecutor thread = opened.register(
                "role thread", new SingleThreadRoleExecutor(node.config().nodeName()));
        if (replication.isEmpty()) {
            return witnessRole(thread);
        }
        return node.replicaSet()
                .map(replicaSet -> replicaSetRole(replicaSet, replication.get(), thread))
                .orElseGet(() -> nodeRole(replication.get(), thread));
    }

    private Created witnessRole(SingleThreadRoleExecutor thread) {
        var dependencies = new WitnessRole.Dependencies(node.id(), log.raft(), startLog, log.history(), peers);
        WitnessRole role = new WitnessRole(dependencies, settings(), thread, staleReads);
        return new Created(role, role::status);
    }

    private Created replicaSetRole(
            ReplicaSetProcess replicaSet, EngineReplication replication, SingleThreadRoleExecutor thread) {
        ReplicaSetRole role = new ReplicaSetRole(
                dependencies(replication),
                replicaSet,
                node.membership().replaces(),
                node.peers()::captureMarker,
                settings(),
                thread,
                staleReads);
        return new Created(role, role::status);
    }

    private Created nodeRole(EngineReplication replication, SingleThreadRoleExecutor thread) {
        RoleDependencies dependencies = dependencies(replication);
        NodeRole role = new NodeRole(dependencies, settings(), thread);
        replication.beforeDdl(role.unconfirmedTables()::add);
        if (!node.config().access().unsafeRowChanges()) {
            replication.beforeDoubtfulRows(role.unconfirmedTables()::addRows);
        }
        return new Created(role, new RoleStatus(role, dependencies, staleReads)::status);
    }

    private RoleDependencies dependencies(EngineReplication replication) {
        return new RoleDependencies(
                node.id(),
                node.engine().orElseThrow(),
                log.raft(),
                startLog,
                log.history(),
                replication,
                replication::relayAddress,
                new SnapshotInstaller(donors::donors, () -> log.history().firstSeq() - 1, node.peers()),
                node.store(),
                peers,
                node.peers()::confirmApplied,
                node.clients(),
                node.idleDetector(),
                Optional.ofNullable(node.membership().adopted()),
                node.config().cluster().engineSyncsCommits() ? "" : MachineBoot.id());
    }

    private RoleSettings settings() {
        return RoleSettings.defaults(
                node.heartbeatInterval(),
                node.config().cluster().readConflictWait(),
                node.config().cluster().switchoverWait());
    }
}
