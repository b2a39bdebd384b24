package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.EngineSummary;
import io.shareddb.cluster.repair.SnapshotInstaller;
import io.shareddb.cluster.role.health.AppliedSeq;
import io.shareddb.cluster.role.reconcile.PersistentRoleState.Replay;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.history.ReadableHistory;
import java.util.Locale;
import java.util.Optional;

/** Builds this node's status from its role and its transaction history. Thread-safe and non-blocking. */
public final class RoleStatus {
    private final NodeRole role;
    private final ReadableHistory history;
    private final EngineProcess engine;
    private final SnapshotInstaller snapshots;
    private final StaleReadPolicy staleReadPolicy;

    /** Creates a status source that reports the state of {@code role}. */
    public RoleStatus(NodeRole role, RoleDependencies dependencies, StaleReadPolicy staleReadPolicy) {
        this.role = role;
        this.staleReadPolicy = staleReadPolicy;
        this.history = dependencies.history();
        this.engine = dependencies.engine();
        this.snapshots = dependencies.snapshotInstaller();
    }

    public NodeStatus status() {
        RoleView view = role.view();
        AppliedSeq.Progress progress = role.progress();
        Optional<EngineSummary> summary = role.engineInfo()
                .map(info -> new EngineSummary(info.product(), info.version(), engine.pid(), info.port()));
        Optional<Long> replayEnd = role.replay().map(Replay::untilSeq);
        Optional<Double> percent =
                snapshots.percent().or(() -> replayEnd.map(end -> Math.min(100, 100.0 * progress.seq() / end)));
        NodeStatus status = new NodeStatus(
                view.state(),
                view.reason(),
                view.epoch(),
                view.leader().orElse(null),
                view.writable(),
                view.readable() && staleReadPolicy.refusesReads().isEmpty(),
                history.committed().seq(),
                progress.seq(),
                progress.lagSeconds(),
                ProcessHandle.current().pid(),
                summary.orElse(null),
                null,
                percent.orElse(null));
        if (replayEnd.isPresent()) {
            status = status.withCondition(
                    NodeStatus.Condition.REPLAYING,
                    String.format(Locale.ROOT, ": %,d of %,d transactions", progress.seq(), replayEnd.get()));
        }
        Optional<NodeStatus.Condition> condition = role.condition();
        if (condition.isPresent()) {
            status = status.withCondition(condition.get(), "");
        }
        if (!view.readable()) {
            status = status.withProgress(engine.startProgress());
        }
        boolean reportsMissingLeader = view.state() == NodeState.FOLLOWING || view.state() == NodeState.STARTING;
        return reportsMissingLeader ? status.withAddedReason(staleReadPolicy.describe()) : status;
    }
}
