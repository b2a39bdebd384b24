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

/** Waits until every node of a cluster is ready, and says what each one is doing. One thread. */
final class StartProgress {
    private static final Duration POLL = Duration.ofMillis(250);
    /** Runs of one operator after which a start has failed. */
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
     * Waits.
     *
     * @return the cluster once all are ready and one leads
     * @throws CommandException if that has not come to pass within {@code timeout}, or an operator ends again and again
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
            // Only a running cluster can reset a password, so one that locks its clients out has started, too.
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

    /** The node that was asked last has heard by now that the others are ready, too. */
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
