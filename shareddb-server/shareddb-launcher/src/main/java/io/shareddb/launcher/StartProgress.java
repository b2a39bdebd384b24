package io.shareddb.launcher;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.launcher.ClusterPlan.NodePlan;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Terminal;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Waits until every node of a cluster is ready, and prints each node's progress. Not thread-safe. */
final class StartProgress {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    /** The number of consecutive exits of one operator after which the start fails. */
    private static final int MAX_ATTEMPTS = 3;

    private final List<NodePlan> nodes;
    private final NodeProbe probe;
    private final Terminal terminal;
    private final Map<String, String> printedStates = new HashMap<>();

    StartProgress(List<NodePlan> nodes, NodeProbe probe, Terminal terminal) {
        this.nodes = nodes;
        this.probe = probe;
        this.terminal = terminal;
    }

    /**
     * Blocks until all nodes are ready and one of them is the leader.
     *
     * @return the cluster status
     * @throws CommandException if the cluster is not ready within {@code timeout}, or if an operator exits repeatedly
     */
    JsonNode await(Supervisor supervisor, Duration timeout) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < timeout.toNanos()) {
            Optional<JsonNode> view = poll();
            if (view.isPresent()) {
                return view.get();
            }
            if (supervisor.isCrashLooping(MAX_ATTEMPTS)) {
                throw startFailure("an operator exited " + MAX_ATTEMPTS + " times");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL.toMillis());
        }
        throw startFailure("not every node was ready within " + timeout.toSeconds() + " s");
    }

    private Optional<JsonNode> poll() throws InterruptedException {
        boolean allReady = true;
        boolean hasLeader = false;
        Optional<JsonNode> view = Optional.empty();
        for (NodePlan node : nodes) {
            Optional<JsonNode> status = probe.fetchCluster(node.url());
            // A password reset needs a running cluster, so a cluster that locks out its clients also counts as started.
            boolean lockedOut = status.filter(
                            cluster -> cluster.at("/health/sentence").asText().contains(NodeStatus.LOCKED_OUT))
                    .isPresent();
            boolean ready = lockedOut || (status.isPresent() && probe.respondsOk(node.url(), "/readyz"));
            allReady &= ready;
            hasLeader |= lockedOut || (ready && probe.respondsOk(node.url(), "/primary"));
            printIfChanged(node, status, ready);
            view = status.isPresent() ? status : view;
        }
        boolean complete =
                allReady && hasLeader && view.filter(this::showsAllNodesReady).isPresent();
        return complete ? view : Optional.empty();
    }

    /** Returns whether this status, which comes from the last node polled, already shows all nodes as ready. */
    private boolean showsAllNodesReady(JsonNode cluster) {
        List<String> states = cluster.findValuesAsText("state");
        return states.size() >= nodes.size()
                && states.contains("LEADING")
                && states.stream().allMatch(state -> state.equals("LEADING") || state.equals("FOLLOWING"));
    }

    private void printIfChanged(NodePlan node, Optional<JsonNode> status, boolean ready) {
        String text = status.isEmpty() ? "starting" : ready ? "ready" : ownState(node, status.get());
        if (!text.equals(printedStates.put(node.name(), text))) {
            terminal.printTimestamped(node.name() + ": " + text);
        }
    }

    /** Returns the state that {@code node} reports for itself. */
    private static String ownState(NodePlan node, JsonNode cluster) {
        for (JsonNode other : cluster.path("nodes")) {
            if (other.path("ui").asText().endsWith(":" + node.adminPort())) {
                String state = other.path("state").asText();
                return state.equals("FAILED")
                        ? state + ": " + other.path("reason").asText()
                        : state;
            }
        }
        return "forming the cluster";
    }

    private CommandException startFailure(String reason) {
        StringBuilder message = new StringBuilder(reason).append(". See the logs of the nodes:");
        for (NodePlan node : nodes) {
            message.append(System.lineSeparator())
                    .append("  ")
                    .append(node.name())
                    .append(" (")
                    .append(printedStates.getOrDefault(node.name(), "starting"))
                    .append("): ")
                    .append(node.layout().operatorLog());
        }
        return new CommandException(ExitCodes.NOT_READY, message.toString());
    }
}
