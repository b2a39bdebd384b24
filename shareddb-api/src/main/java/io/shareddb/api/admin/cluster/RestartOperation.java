package io.shareddb.api.admin.cluster;

import io.shareddb.api.admin.monitor.ClusterState;
import io.shareddb.api.admin.monitor.NodeNames;
import io.shareddb.api.admin.operation.Operation;
import io.shareddb.api.admin.operation.SharedOperation;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.RestartPlan;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.Redundancy;
import io.shareddb.cluster.peer.RestartStatus;
import io.shareddb.cluster.restart.RollingRestart;
import io.shareddb.engine.admin.Problem;
import io.shareddb.log.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Presents the cluster's latest rolling restart as an operation. Thread-safe.
 *
 * @param restart supplies this node's part in restarts, or empty until the node has joined its cluster
 */
public record RestartOperation(ClusterState state, Supplier<Optional<RollingRestart>> restart)
        implements SharedOperation {
    public static final String KIND = "restart";

    @Override
    public Optional<Operation> current() {
        return restart.get().flatMap(RollingRestart::plan).map(this::describe);
    }

    @Override
    public void cancel(String id) {
        restart.get().ifPresent(rolling -> rolling.cancel(id));
    }

    public Operation describe(RestartPlan plan) {
        RestartPlan.Request request = plan.request();
        boolean done = plan.state() == RestartPlan.State.DONE;
        int total = plan.restarted().size() + plan.remaining().size();
        String label = switch (plan.state()) {
            case RUNNING -> Operation.RUNNING;
            case CANCELLED -> Operation.CANCELLED;
            case FAILED -> Operation.FAILED;
            case DONE -> Operation.DONE;
        };
        Problem problem = plan.state() == RestartPlan.State.FAILED ? toProblem(plan) : null;
        return new Operation(
                request.id(),
                KIND,
                "Restart the engines",
                null,
                request.by(),
                request.key(),
                request.requestHash(),
                request.startedAt(),
                plan.endedAt(),
                label,
                plan.running() ? describePhase(plan) : problem == null ? label : problem.detail(),
                done || total == 0 ? 100 : 100 * plan.restarted().size() / total,
                null,
                plan.running(),
                done ? ClusterJson.mapper().valueToTree(Map.of("restarted", names(plan.restarted()))) : null,
                problem);
    }

    private Problem toProblem(RestartPlan plan) {
        String progress = plan.restarted().isEmpty()
                ? ""
                : "The engines of " + String.join(", ", names(plan.restarted())) + " have restarted. ";
        return new Problem(
                500,
                "restart-failed",
                "The restart has stopped",
                plan.failure(),
                progress + "Remove the cause, and start the restart again.");
    }

    private String describePhase(RestartPlan plan) {
        Redundancy cluster = state.redundancy();
        Member coordinator = RollingRestart.coordinator(plan, cluster).orElse(null);
        if (coordinator == null) {
            return "Finishing";
        }
        Optional<NodeStatus> report = cluster.report(coordinator.id());
        return report.map(NodeStatus::restart)
                .map(RestartStatus::activity)
                .filter(activity -> !activity.isEmpty())
                .orElse(coordinator.name() + (report.isPresent() ? " is next" : " is next, but is unreachable"));
    }

    private List<String> names(List<NodeId> nodes) {
        return nodes.stream().map(NodeNames.of(state)::of).toList();
    }
}
