package io.shareddb.api.admin.check;

import com.fasterxml.jackson.core.type.TypeReference;
import io.shareddb.api.admin.cluster.ClusterChanges;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.monitor.ClusterView;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.api.admin.operation.Progress;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Reseeds the nodes that one full comparison has found to differ. Neither the leader nor the majority is always right:
 * all followers can make the same mistake, and the leader's disk can return old data. A repair therefore proceeds by
 * itself only where both agree. Not thread-safe; methods block.
 */
final class DifferenceRepair {
    private static final Duration HEALTHY_TIMEOUT = Duration.ofSeconds(30);
    private static final String SOURCE_ADVICE =
            " Read the report, and name the node with the right data: shareddb cluster check --source NODE.";

    private final SelfCheck check;
    private final ClusterMonitor monitor;
    private final ClusterChanges changes;
    private final Findings findings;
    private final CheckReport report;
    private final Progress progress;
    private final Clock clock;

    DifferenceRepair(
            SelfCheck check,
            ClusterMonitor monitor,
            ClusterChanges changes,
            Findings findings,
            CheckReport report,
            Progress progress,
            Clock clock) {
        this.check = check;
        this.monitor = monitor;
        this.changes = changes;
        this.findings = findings;
        this.report = report;
        this.progress = progress;
        this.clock = clock;
    }

    /** Reseeds the followers that both the leader and a majority contradict, and returns the new report. */
    CheckReport ofOutvotedFollowers() throws Exception {
        List<NodeView> outvoted = findings.outvotedFollowers();
        if (outvoted.isEmpty()) {
            return notRepaired("no majority confirms the leader's data." + SOURCE_ADVICE);
        }
        return reseed(outvoted, findings.agreeingWith(findings.leader()));
    }

    /** Gives all nodes the data of {@code source}, and returns the new report. */
    CheckReport from(String source) throws Exception {
        if (!report.nodes().contains(source)) {
            return notRepaired("the source, " + source + ", could not be compared.");
        }
        List<NodeView> donors = findings.agreeingWith(source);
        if (donors.stream().noneMatch(node -> node.id().equals(findings.leader()))) {
            Optional<NodeView> successor = donors.stream()
                    .filter(node -> Boolean.TRUE.equals(node.votes()))
                    .min(Comparator.comparing(node -> !node.id().equals(source)));
            if (successor.isEmpty()) {
                return notRepaired("no voter has the data of " + source + ".");
            }
            progress.cancellable(false);
            changeLeader(successor.get(), donors);
        }
        return reseed(findings.differingFrom(source), donors);
    }

    private CheckReport notRepaired(String reason) {
        return report.withRepairOutcome("different", "Not repaired: " + reason, List.of(), clock.instant());
    }

    /** Makes the data of {@code successor} the one that clients see. */
    private void changeLeader(NodeView successor, List<NodeView> donors) throws Exception {
        String leader = findings.leader();
        try {
            check.runOn(successor, new Step.Acquit(Set.of()), new TypeReference<Boolean>() {});
            await(view -> isEach(view, List.of(successor.id()), NodeView::serves));
            changes.switchover(successor, false, progress);
            leader = successor.id();
            await(view -> successor.id().equals(view.leader()));
        } finally {
            check.quarantine(findings, leader);
        }
        await(view -> isEach(view, donors.stream().map(NodeView::id).toList(), NodeView::serves));
    }

    private CheckReport reseed(List<NodeView> nodes, List<NodeView> donors) throws Exception {
        progress.cancellable(false);
        Step step = new Step.Repair(donors.stream().map(NodeView::memberId).collect(Collectors.toSet()));
        for (NodeView node : nodes) {
            progress.phase("Reseeding " + node.id());
            ClusterView view = awaitComparable();
            if (donors.stream().noneMatch(donor -> donor.id().equals(view.leader()))) {
                throw new ProblemException(Problem.conflict("the leader changed during the repair"));
            }
            check.runOn(node, step, new TypeReference<Boolean>() {});
        }
        progress.cancellable(true);
        List<String> names = nodes.stream().map(NodeView::id).toList();
        await(view -> isEach(view, names, NodeView::serves));
        Comparison comparison = check.newFullComparison(awaitComparable(), progress);
        CheckReport recheck = comparison.run(clock);
        Set<String> unverified = comparison.findings().unverified();
        boolean verified = recheck.differences().isEmpty()
                && recheck.nodes().containsAll(report.nodes())
                && report.differences().stream().noneMatch(difference -> unverified.contains(difference.name()));
        return report.withRepairOutcome(
                verified ? "repaired" : "different",
                "Reseeded " + String.join(", ", names) + " and checked again. " + recheck.summary()
                        + (recheck.differences().isEmpty() ? "" : SOURCE_ADVICE),
                names,
                clock.instant());
    }

    private ClusterView awaitComparable() throws InterruptedException {
        return await(view -> isEach(view, report.nodes(), NodeView::isComparable));
    }

    private static boolean isEach(ClusterView view, List<String> names, Predicate<NodeView> condition) {
        return view.nodes().stream().filter(node -> names.contains(node.id())).allMatch(condition);
    }

    /**
     * Waits until {@code condition} holds or the timeout expires, and returns the latest view. The status of other
     * nodes arrives with a delay.
     */
    private ClusterView await(Predicate<ClusterView> condition) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            ClusterView view = monitor.view();
            if (condition.test(view) || System.nanoTime() - startNanos > HEALTHY_TIMEOUT.toNanos()) {
                return view;
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }
}
