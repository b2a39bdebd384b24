package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.JsonBytes;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.api.admin.operation.OperationRegistry;
import io.shareddb.api.admin.operation.Task;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.Futures;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.log.NodeId;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/** Chooses the node that creates a backup, and starts scheduled backups on it. Thread-safe. */
public final class BackupStarter {
    private static final Caller SCHEDULER_CALLER = new Caller("schedule", Scope.ADMIN, "127.0.0.1", null);

    private final Backups backups;
    private final BackupJob.Runner jobs;
    private final ClusterMonitor monitor;
    private final NodeRequests nodes;
    private final OperationRegistry operations;

    BackupStarter(
            Backups backups,
            BackupJob.Runner jobs,
            ClusterMonitor monitor,
            NodeRequests nodes,
            OperationRegistry operations) {
        this.backups = backups;
        this.jobs = jobs;
        this.monitor = monitor;
        this.nodes = nodes;
        this.operations = operations;
    }

    /**
     * Returns the node that should create a backup. If {@code requestedNode} is empty, this is the follower with the
     * most free disk space, which spreads backups over the nodes, or the leader if no follower is available.
     */
    public NodeView selectDonor(String requestedNode) {
        return monitor.view().nodes().stream()
                .filter(node -> node.serves() && !node.kind().equals("witness"))
                .filter(node -> requestedNode.isEmpty()
                        || requestedNode.equals(node.name())
                        || requestedNode.equals(node.memberId()))
                .max(Comparator.comparing((NodeView node) -> !node.role().equals("leader"))
                        .thenComparingLong(
                                node -> node.disk() == null ? 0 : node.disk().freeBytes()))
                .orElseThrow(() -> new ProblemException(Problem.conflict(
                        requestedNode.isEmpty()
                                ? "no node has a ready engine"
                                : requestedNode + " is not a node with a ready engine")));
    }

    /** Returns the task that creates a backup on this node. */
    public Task task(Backups.BackupRequest request, boolean verify) {
        backups.requireSupport();
        return jobs.task(job -> backups.create(request, verify, job).view());
    }

    /** Starts a scheduled backup. Blocks until the donor has responded, but not until the backup is complete. */
    void startScheduled(boolean verify) {
        NodeId donor = new NodeId(selectDonor("").memberId());
        if (donor.equals(nodes.localId())) {
            Backups.BackupRequest request = new Backups.BackupRequest(
                    Backup.Kind.scheduled.name(), Backup.Kind.scheduled, SCHEDULER_CALLER.name());
            operations.start(
                    new OperationRegistry.OperationRequest(
                            "backup",
                            "Backup " + request.name(),
                            null,
                            SCHEDULER_CALLER.name(),
                            Optional.empty(),
                            null),
                    task(request, verify));
        } else {
            byte[] body = JsonBytes.of(Map.of("scheduled", true, "verify", verify, "node", donor.value()));
            Futures.await(
                    nodes.send(donor, new ForwardedRequest("POST", "/v1/backups", Map.of(), SCHEDULER_CALLER, body)));
        }
    }
}
