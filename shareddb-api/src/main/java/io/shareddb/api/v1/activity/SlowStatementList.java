package io.shareddb.api.v1.activity;

import io.shareddb.api.admin.activity.StatementSource.NodeSlowStatement;
import io.shareddb.api.admin.activity.StatementSource.SlowStatementView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response to {@code GET /v1/statements/slow}.
 *
 * @param items the statements, newest first
 * @param missing the names of the nodes that did not respond in time
 */
record SlowStatementList(List<SlowStatementView> items, List<String> missing) {
    private static final int MAX_ITEMS = 200;

    /** The tolerance for matching two reports of one statement, because the clocks of nodes differ. */
    private static final long MAX_CLOCK_SKEW_MILLIS = 5_000;

    /**
     * Merges the reports of all nodes and keeps the slowest statements. For a forwarded statement, the reason for the
     * delay may be known only to the leader that executed it.
     */
    static SlowStatementList merge(List<NodeSlowStatement> all, List<String> missing) {
        Map<String, List<NodeSlowStatement>> peerReports = new HashMap<>();
        all.stream()
                .filter(NodeSlowStatement::peer)
                .forEach(report -> peerReports
                        .computeIfAbsent(report.session(), session -> new ArrayList<>())
                        .add(report));
        List<SlowStatementView> items = all.stream()
                .filter(candidate -> !candidate.peer())
                .sorted(Comparator.comparingDouble(
                        (NodeSlowStatement candidate) -> -candidate.statement().millis()))
                .limit(MAX_ITEMS)
                .sorted(Comparator.comparingLong((NodeSlowStatement candidate) -> -candidate.endedMillis()))
                .map(candidate -> explain(candidate, findExecution(candidate, peerReports)))
                .toList();
        return new SlowStatementList(items, missing);
    }

    /** Returns the report of the same statement from the node that executed it, or null if there is none. */
    private static @Nullable NodeSlowStatement findExecution(
            NodeSlowStatement report, Map<String, List<NodeSlowStatement>> peerReports) {
        return report.worksAs() == null
                ? null
                : peerReports.getOrDefault(report.worksAs(), List.of()).stream()
                        .filter(other -> distanceMillis(report, other) < MAX_CLOCK_SKEW_MILLIS)
                        .min(Comparator.comparingLong(other -> distanceMillis(report, other)))
                        .orElse(null);
    }

    private static long distanceMillis(NodeSlowStatement first, NodeSlowStatement second) {
        return Math.abs(first.endedMillis() - second.endedMillis());
    }

    private static SlowStatementView explain(NodeSlowStatement report, @Nullable NodeSlowStatement executed) {
        if (executed == null) {
            return report.statement();
        }
        boolean preferExecutedReason =
                report.statement().reason() == null || executed.explainedMillis() > report.explainedMillis();
        return report.statement()
                .withReason(
                        preferExecutedReason && executed.statement().reason() != null
                                ? executed.statement().reason()
                                : report.statement().reason(),
                        executed.statement().rowsRead());
    }
}
