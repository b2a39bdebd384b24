package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.JsonBytes;
import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.Scope;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.api.admin.operation.OperationRegistry;
import io.shareddb.api.admin.operation.Task;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.Futures;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.log.NodeId;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/** Chooses the node that creates a backup, and starts scheduled backups on it. Thread-safe. */
public final class BackupStarter {
    private static final Caller SCHEDULE = new Caller("schedule", Scope.ADMIN, "127.0.0.1", null);

    private final Timeline timeline;
    private final Backups backups;
    private final OperationRegistry operations;

    BackupStarter(Timeline timeline, Backups backups, OperationRegistry operations) {
        this.timeline = timeline;
        this.backups = backups;
        this.operations = operations;
    }

    /**
     * Returns the node that should create a backup. If {@code wanted} is empty, this is the follower with the most free
     * disk space, which spreads backups over the nodes, or the leader if no follower is available.
     */
    public NodeView donor(String wanted) {
        return timeline.monitor().view().nodes().stream()
                .filter(node -> node.serves() && !node.kind().equals("witness"))
                .filter(node -> wanted.isEmpty() || wanted.equals(node.name()) || wanted.equals(node.memberId()))
                .max(Comparator.comparing((NodeView node) -> !node.role().equals("leader"))
                        .thenComparingLong(
                                node -> node.disk() == null ? 0 : node.disk().freeBytes()))
                .orElseThrow(() -> new ProblemException(Problem.conflict(
                        wanted.isEmpty()
                                ? "no node has a ready engine"
                                : wanted + " is not a node with a ready engine")));
    }

    /** Returns the task that creates a backup on this node. */
    public Task task(Backups.Order order, boolean verify) {
        return Job.task(
                timeline.host(), job -> backups.create(order, verify, job).view());
    }

    /** Starts a scheduled backup. Blocks until the donor has responded, but not until the backup is complete. */
    void startScheduled(boolean verify) {
        NodeRequests nodes = timeline.catalog().nodes();
        NodeId donor = new NodeId(donor("").memberId());
        if (donor.equals(nodes.own())) {
            Backups.Order order =
                    new Backups.Order(Backup.Kind.scheduled.name(), Backup.Kind.scheduled, SCHEDULE.name());
            operations.start(
                    new OperationRegistry.Order(
                            "backup", "Backup " + order.name(), null, SCHEDULE.name(), Optional.empty(), null),
                    task(order, verify));
        } else {
            byte[] body = JsonBytes.of(Map.of("scheduled", true, "verify", verify, "node", donor.value()));
            Futures.await(nodes.send(donor, new ForwardedRequest("POST", "/v1/backups", Map.of(), SCHEDULE, body)));
        }
    }
}
