package io.shareddb.api.admin.monitor;

import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.NodeStatus.Condition;
import io.shareddb.cluster.peer.NodeStatus.DiskLevel;
import io.shareddb.cluster.peer.Takeover;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.role.NodeState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A human-readable summary of the cluster's health.
 *
 * @param level {@code ok}, {@code warn} (needs attention) or {@code error} (clients are affected)
 * @param sentence the summary, for example {@code 3 of 3 nodes healthy; node2 is 120 transactions behind}
 * @param advice the consequence or the recommended action
 */
public record Health(String level, String sentence, String advice) {
    private static final long LAG_WARNING_TRANSACTIONS = 100;
    private static final double LAG_WARNING_SECONDS = 5;

    static Health of(
            List<NodeView> nodes,
            @Nullable String leader,
            Set<Condition> leaderConditions,
            Quorum quorum,
            List<String> brokenLinks,
            boolean dataDiverged,
            String archiveProblem) {
        List<String> remarks = new ArrayList<>();
        for (NodeView node : nodes) {
            addRemarks(node, remarks);
        }
        remarks.addAll(brokenLinks);
        boolean writable = nodes.stream().anyMatch(NodeView::leads);
        Optional<String> obstacles = writable ? describeObstacles(nodes) : Optional.empty();
        obstacles.ifPresent(text -> remarks.add("no follower could take over promptly"));
        describeUpgrade(nodes).ifPresent(remarks::add);
        if (dataDiverged) {
            remarks.add("the self-check found differences (see shareddb cluster check --last)");
        }
        if (!archiveProblem.isEmpty()) {
            remarks.add("archiving needs attention: " + archiveProblem);
        }
        if (leaderConditions.contains(Condition.INITIALIZING)) {
            remarks.add(Condition.INITIALIZING.text());
        }
        nodes.stream()
                .filter(node -> node.conditions().contains(Condition.WARNING) && !node.hasState(NodeState.FAILED))
                .flatMap(node -> Arrays.stream(node.reason().split("; ")))
                .distinct()
                .forEach(remarks::add);
        long healthy = nodes.stream().filter(NodeView::healthy).count();
        String sentence = healthy + " of " + nodes.size() + (nodes.size() == 1 ? " node" : " nodes") + " healthy";
        if (!writable) {
            sentence += leader == null ? "; there is no leader" : "; " + leader + " is taking over";
        }
        sentence += remarks.isEmpty() ? "" : "; " + String.join("; ", remarks);
        if (leaderConditions.contains(Condition.LOCKED_OUT)) {
            return new Health(
                    "error",
                    sentence + "; " + Condition.LOCKED_OUT.text(),
                    "Run shareddb account reset-password on the machine of any node.");
        }
        if (leaderConditions.contains(Condition.RESTORING)) {
            return new Health(
                    "error",
                    sentence + "; " + Condition.RESTORING.text(),
                    "Writes resume when the restore completes. For its progress, see shareddb operation"
                            + " list and the leader's log.");
        }
        boolean usable = writable && !leaderConditions.contains(Condition.LOGINS_FAIL);
        String level = usable ? remarks.isEmpty() ? "ok" : "warn" : "error";
        return new Health(
                level,
                sentence,
                obstacles
                        .map(text -> "If the leader fails now, writes stop until a follower is ready: " + text + ".")
                        .orElseGet(() -> advice(writable, quorum, nodes, brokenLinks)));
    }

    /** Returns this summary with one more remark, and at least the level {@code warn}. */
    Health withWarning(String remark) {
        return new Health(level.equals("ok") ? "warn" : level, sentence + "; " + remark, advice);
    }

    /** Explains why none of the followers among {@code nodes} could take over promptly. Returns empty if one could. */
    public static Optional<String> describeObstacles(List<NodeView> nodes) {
        List<String> obstacles = new ArrayList<>();
        for (NodeView node : nodes) {
            if (node.takeover() == Takeover.READY) {
                return Optional.empty();
            }
            if (node.takeover() != null) {
                obstacles.add(node.takeover().describe(node.id()));
            }
        }
        return obstacles.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", obstacles));
    }

    /** Describes a rolling upgrade of the engines, if one is in progress. The leader is upgraded last. */
    private static Optional<String> describeUpgrade(List<NodeView> nodes) {
        Map<NodeView, EngineKind> kinds = new LinkedHashMap<>();
        nodes.forEach(node -> Optional.ofNullable(node.engine()).ifPresent(engine -> kinds.put(node, engine.kind())));
        return kinds.values().stream()
                .max(Comparator.comparing(EngineKind::version))
                .flatMap(newest -> {
                    List<String> older = kinds.entrySet().stream()
                            .filter(entry -> newest.version()
                                    .isNewerSeriesThan(entry.getValue().version()))
                            .map(Map.Entry::getKey)
                            .sorted(Comparator.comparing(NodeView::leads))
                            .map(NodeView::id)
                            .toList();
                    return older.isEmpty()
                            ? Optional.empty()
                            : Optional.of((kinds.size() - older.size()) + " of " + kinds.size() + " engines run "
                                    + newest.series() + ": upgrade " + String.join(", then ", older));
                });
    }

    private static void addRemarks(NodeView node, List<String> remarks) {
        long lagTransactions = node.lagTransactions() == null ? 0 : node.lagTransactions();
        double lagSeconds = node.lagSeconds() == null ? 0 : node.lagSeconds();
        switch (node.state()) {
            case NodeView.UNREACHABLE -> remarks.add(node.id() + " is unreachable");
            case "STARTING" -> remarks.add(node.id() + " is starting");
            case "RESEEDING" ->
                remarks.add(node.id() + " is reseeding"
                        + (node.copyPercent() == null
                                ? ""
                                : String.format(Locale.ROOT, " (%.0f%%)", node.copyPercent())));
            case "STALLED" -> remarks.add(Takeover.ofStalled(node.conditions()).describe(node.id()));
            case "DRAINING" -> remarks.add(node.id() + " is drained");
            case "STOPPED" -> remarks.add(node.id() + " is stopped");
            case "FAILED" -> remarks.add(node.id() + " has failed");
            default -> {
                if (node.conditions().contains(Condition.LOGINS_FAIL)) {
                    remarks.add("the engine of " + node.id() + " refuses new logins");
                } else if (node.isOutOfSync()) {
                    remarks.add("the leader does not replicate to " + node.id());
                } else if (!node.hasKind(NodeKind.WITNESS)
                        && (lagTransactions >= LAG_WARNING_TRANSACTIONS || lagSeconds >= LAG_WARNING_SECONDS)) {
                    remarks.add(String.format(
                            Locale.ROOT,
                            "%s is %,d transaction%s behind",
                            node.id(),
                            lagTransactions,
                            lagTransactions == 1 ? "" : "s"));
                }
            }
        }
        NodeView.Disk disk = node.disk();
        if (disk != null && node.reachable() && !disk.level().equals(DiskLevel.OK.name())) {
            remarks.add("the disk of " + node.id()
                    + (disk.level().equals(DiskLevel.FAILED.name()) ? " has failed" : " is nearly full"));
        }
    }

    private static String advice(boolean writable, Quorum quorum, List<NodeView> nodes, List<String> brokenLinks) {
        if (!writable && quorum.voters() == 0) {
            return "Writes wait until this node has formed or joined a cluster.";
        }
        if (!writable) {
            return quorum.alive() < quorum.needed()
                    ? "Writes need " + quorum.needed() + " of " + quorum.voters() + " voters, and " + quorum.alive()
                            + (quorum.alive() == 1 ? " is reachable." : " are reachable.")
                    : describeWait(nodes);
        }
        if (quorum.canLose() == 0 && !brokenLinks.isEmpty()) {
            return "If the leader fails now, the other voters may be unable to elect a new one. Check the network.";
        }
        return switch (quorum.canLose()) {
            case 0 ->
                quorum.voters() == 1
                        ? "The cluster has one voter. If it fails, the database is unavailable."
                        : "If another voter fails, writes stop.";
            case 1 -> "One voter can fail without an outage.";
            default -> quorum.canLose() + " voters can fail without an outage.";
        };
    }

    private static String describeWait(List<NodeView> nodes) {
        List<NodeView> engines = nodes.stream()
                .filter(node -> node.reachable() && node.hasKind(NodeKind.FULL))
                .toList();
        if (engines.stream()
                .anyMatch(node -> node.serves()
                        && node.lagSeconds() != null
                        && node.lagSeconds() < Takeover.LAG_THRESHOLD_SECONDS)) {
            return "Writes wait until a new leader is elected, which takes a few seconds.";
        }
        if (engines.stream().anyMatch(NodeView::differs)) {
            return "Only the former leader has the data that clients have seen. Start it. If it is lost, see"
                    + " docs/how-to/check-consistency.md.";
        }
        if (engines.stream().anyMatch(NodeView::awaitsConfirmation)) {
            return "Only the former leader is known to have the rows of a statement. Start it. If it is lost, see"
                    + " docs/explanation/schema-changes.md.";
        }
        return engines.stream().anyMatch(node -> node.conditions().contains(Condition.HALTED))
                        && engines.stream().noneMatch(node -> node.serves() || node.isStillApplying())
                ? "No node can apply the last transactions. Start the former leader. If it is lost, see"
                        + " docs/how-to/recover-from-halted-followers.md."
                : "Writes wait until a voter's engine has applied every commit. The former leader may be ready first.";
    }
}
