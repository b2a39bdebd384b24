package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.EngineSummary;
import io.shareddb.cluster.peer.NodeStatusSource;
import io.shareddb.cluster.repair.SnapshotInstaller;
import io.shareddb.cluster.role.health.AppliedSeq;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.archive.TransactionArchive;
import java.util.Optional;

/** Builds this node's status from its role and its transaction history. Thread-safe and non-blocking. */
public final class RoleStatus implements NodeStatusSource {
    private final NodeRole role;
    private final TransactionArchive archive;
    private final EngineProcess engine;
    private final SnapshotInstaller reseed;
    private final StaleReadPolicy staleReadPolicy;

    /** Creates a status source that reports the state of {@code role}. */
    public RoleStatus(NodeRole role, RoleDependencies parts, StaleReadPolicy staleReadPolicy) {
        this.role = role;
        this.staleReadPolicy = staleReadPolicy;
        this.archive = parts.archive();
        this.engine = parts.engine();
        this.reseed = parts.snapshotInstaller();
    }

    @Override
    public NodeStatus status() {
        RoleView view = role.view();
        AppliedSeq.Progress progress = role.progress();
        Optional<EngineSummary> summary = role.engineInfo()
                .map(info -> new EngineSummary(info.product(), info.version(), engine.pid(), info.port()));
        return new NodeStatus(
                view.state(),
                reason(view),
                view.epoch(),
                view.leader().orElse(null),
                view.writable(),
                view.readable() && staleReadPolicy.refusesReads().isEmpty(),
                archive.committed().seq(),
                progress.seq(),
                progress.lagSeconds(),
                ProcessHandle.current().pid(),
                summary.orElse(null),
                null,
                reseed.percent().orElse(null));
    }

    private String reason(RoleView view) {
        boolean reportsMissingLeader = view.state() == NodeState.FOLLOWING || view.state() == NodeState.STARTING;
        String missingLeaderReason = reportsMissingLeader ? staleReadPolicy.describe() : "";
        return view.reason().isEmpty() || missingLeaderReason.isEmpty()
                ? view.reason() + missingLeaderReason
                : view.reason() + "; " + missingLeaderReason;
    }
}
