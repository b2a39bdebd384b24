package io.shareddb.cluster.role;

import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.engine.ReplicaSetEngine;
import io.shareddb.engine.ReplicaSetEngine.MemberState;
import io.shareddb.log.LogState;
import io.shareddb.log.Members;
import io.shareddb.log.io.FailureText;
import java.util.Collections;
import java.util.List;

/**
 * Gives a replica set a configuration in the two cases in which no primary can: when the cluster is new, and after an
 * administrator has recovered it from a lost quorum. Role thread only.
 */
final class ReplicaSetFormation {
    private final RoleContext context;
    private final ReplicaSetMonitor monitor;
    private final List<String> formerClusters;
    private boolean recoveryPending;
    private boolean busy;
    private String problem = "";

    ReplicaSetFormation(RoleContext context, ReplicaSetMonitor monitor, List<String> formerClusters) {
        this.context = context;
        this.monitor = monitor;
        this.formerClusters = formerClusters;
        this.recoveryPending = !formerClusters.isEmpty();
    }

    /** Returns the last failure, or an empty string. */
    String problem() {
        return problem;
    }

    /** Starts the step that is due, if any. The log must have started. */
    void poll(ReplicaSetEngine engine, RoleInputs.Snapshot inputs) {
        if (busy || monitor.state().isEmpty() || inputs.leader().isEmpty()) {
            return;
        }
        LogState log = context.dependencies().log().state();
        Members members = log.committedMembers();
        if (monitor.is(MemberState.UNCONFIGURED) && isFounder(log)) {
            run(() -> engine.initiate(members), () -> {});
        } else if (recoveryPending && inputs.isLeader()) {
            run(() -> engine.recover(formerClusters, members), () -> recoveryPending = false);
        }
    }

    /**
     * Returns whether the log shows that no replica set has ever served clients, and this node is the first voter. The
     * choice does not depend on the leader, because two successive leaders could both initiate.
     */
    private boolean isFounder(LogState log) {
        return log.appliedIndex() > 0
                && log.appliedIndex() >= log.lastIndex()
                && context.history().committed().epoch() == 0
                && Collections.min(log.committedMembers().voters()).equals(context.selfId());
    }

    private void run(Runnable step, Runnable onSuccess) {
        busy = true;
        context.runBlocking(step, failure -> {
            busy = false;
            problem = failure == null ? "" : FailureText.of(failure);
            if (failure == null) {
                onSuccess.run();
            }
        });
    }
}
