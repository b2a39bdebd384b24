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
    private static final Duration POLL = Duration.ofMillis(250);
    /** The number of consecutive exits of one operator after which the start fails. */
    private static final int ATTEMPTS = 3;

    private final List<NodePlan> nodes;
    private final NodeProbe probe;
    private final Terminal terminal;
    private final Map<String, String> shown = new HashMap<>();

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
        long started = System.nanoTime();
        while (System.nanoTime() - started < timeout.toNanos()) {
            Optional<JsonNode> view = poll();
            if (view.isPresent()) {
                return view.get();
            }
            if (supervisor.keepsFailing(ATTEMPTS)) {
                throw failed("an operator exited " + ATTEMPTS + " times");
            }
            TimeUnit.MILLISECONDS.sleep(POLL.toMillis());
        }
        throw failed("not every node was ready within " + timeout.toSeconds() + " s");
    }

    private Optional<JsonNode> poll() throws InterruptedException {
        boolean allReady = true;
        boolean leader = false;
        Optional<JsonNode> view = Optional.empty();
        for (NodePlan node : nodes) {
            Optional<JsonNode> seen = probe.cluster(node.url());
            // A password reset needs a running cluster, so a cluster that locks out its clients also counts as started.
            boolean lockedOut = seen.filter(
                            cluster -> cluster.at("/health/sentence").asText().contains(NodeStatus.LOCKED_OUT))
                    .isPresent();
            boolean ready = lockedOut || (seen.isPresent() && probe.answers(node.url(), "/readyz"));
            allReady &= ready;
            leader |= lockedOut || (ready && probe.answers(node.url(), "/primary"));
            show(node, seen, ready);
            view = seen.isPresent() ? seen : view;
        }
        boolean complete = allReady && leader && view.filter(this::whole).isPresent();
        return complete ? view : Optional.empty();
    }

    /** Returns whether this status, which comes from the last node polled, already shows all nodes as ready. */
    private boolean whole(JsonNode cluster) {
        List<String> states = cluster.findValuesAsText("state");
        return states.size() >= nodes.size()
                && states.contains("LEADING")
                && states.stream().allMatch(state -> state.equals("LEADING") || state.equals("FOLLOWING"));
    }

    private void show(NodePlan node, Optional<JsonNode> seen, boolean ready) {
        String text = seen.isEmpty() ? "starting" : ready ? "ready" : ownState(node, seen.get());
        if (!text.equals(shown.put(node.name(), text))) {
            terminal.event(node.name() + ": " + text);
        }
    }

    /** Returns the state that {@code node} reports for itself. */
    private static String ownState(NodePlan node, JsonNode cluster) {
        for (JsonNode other : cluster.path("nodes")) {
            if (other.path("ui").asText().endsWith(":" + node.uiPort())) {
                String state = other.path("state").asText();
                return state.equals("FAILED")
                        ? state + ": " + other.path("reason").asText()
                        : state;
            }
        }
        return "forming the cluster";
    }

    private CommandException failed(String what) {
        StringBuilder message = new StringBuilder(what).append(". See the logs of the nodes:");
        for (NodePlan node : nodes) {
            message.append(System.lineSeparator())
                    .append("  ")
                    .append(node.name())
                    .append(" (")
                    .append(shown.getOrDefault(node.name(), "starting"))
                    .append("): ")
                    .append(node.layout().operatorLog());
        }
        return new CommandException(ExitCodes.NOT_READY, message.toString());
    }
}
