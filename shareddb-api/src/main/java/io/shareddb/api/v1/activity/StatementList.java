package io.shareddb.api.v1.activity;

import io.shareddb.api.admin.activity.StatementSource.DigestTotals;
import io.shareddb.log.io.Sha256;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The response to {@code GET /v1/statements}.
 *
 * @param items the statements, sorted by descending total time
 * @param missing the names of the nodes that did not respond in time
 */
record StatementList(List<StatementView> items, List<String> missing) {
    private static final int MAX_ITEMS = 200;
    private static final double SLOW_SCAN_MILLIS = 5;

    /** Sums the totals of all nodes by statement text. */
    static StatementList merge(List<DigestTotals> all, List<String> missing) {
        Map<String, List<DigestTotals>> byText = new LinkedHashMap<>();
        all.forEach(totals ->
                byText.computeIfAbsent(totals.text(), text -> new ArrayList<>()).add(totals));
        List<StatementView> items = byText.values().stream()
                .map(StatementList::aggregate)
                .sorted(Comparator.comparingDouble(StatementView::totalSeconds).reversed())
                .limit(MAX_ITEMS)
                .toList();
        return new StatementList(items, missing);
    }

    private static StatementView aggregate(List<DigestTotals> parts) {
        TreeMap<Double, Long> latencies = new TreeMap<>();
        double[] trend = new double[DigestTotals.TREND_BUCKETS];
        double seconds = 0;
        long errors = 0;
        long leaderExecutions = 0;
        long fullScans = 0;
        long rowsSent = 0;
        long rowsChanged = 0;
        for (DigestTotals part : parts) {
            part.latencies().forEach(latency -> latencies.merge(latency.millis(), latency.count(), Long::sum));
            for (int i = 0; i < Math.min(trend.length, part.trend().size()); i++) {
                trend[i] += part.trend().get(i);
            }
            seconds += part.seconds();
            errors += part.errors();
            leaderExecutions += part.leader();
            fullScans += part.fullScans();
            rowsSent += part.rowsSent();
            rowsChanged += part.rowsChanged();
        }
        long count = latencies.values().stream().mapToLong(Long::longValue).sum();
        double executions = Math.max(1, count);
        boolean mostlyFullScans = fullScans * 2 > count && seconds * 1000 / executions > SLOW_SCAN_MILLIS;
        return new StatementView(
                digest(parts.get(0).text()),
                parts.get(0).text(),
                commonDatabase(parts),
                count,
                errors,
                seconds,
                percentile(latencies, count, 0.5),
                percentile(latencies, count, 0.95),
                percentile(latencies, count, 0.99),
                rowsSent / executions,
                rowsChanged / executions,
                leaderExecutions / executions,
                fullScans / executions,
                mostlyFullScans ? "The engine uses no index for this statement and scans entire tables." : null,
                Arrays.stream(trend).boxed().toList());
    }

    private static @Nullable String commonDatabase(List<DigestTotals> parts) {
        String first = parts.get(0).database();
        return parts.stream().allMatch(part -> Objects.equals(part.database(), first)) ? first : null;
    }

    private static double percentile(TreeMap<Double, Long> latencies, long count, double quantile) {
        long remaining = Math.max(1, (long) Math.ceil(count * quantile));
        for (Map.Entry<Double, Long> latency : latencies.entrySet()) {
            remaining -= latency.getValue();
            if (remaining <= 0) {
                return latency.getKey();
            }
        }
        return 0;
    }

    private static String digest(String text) {
        return Sha256.hex(text).substring(0, 16);
    }

    /**
     * The statistics of one statement digest in {@code GET /v1/statements}. Percentiles are in milliseconds.
     *
     * @param digest the hash of the text, which is the same on every node
     * @param text the statement with question marks in place of its values
     * @param database the default database of the sessions; null if they had none or different ones
     * @param rowsSent the average per execution
     * @param rowsChanged the average per execution
     * @param leaderShare the fraction of executions that ran on the leader, 0 to 1
     * @param fullScanShare the fraction of executions that used no index, 0 to 1
     * @param advice a tuning hint, or null if there is none
     * @param trend the execution time in seconds for each twelfth of the requested period
     */
    record StatementView(
            String digest,
            String text,
            @Nullable String database,
            long count,
            long errors,
            double totalSeconds,
            double p50,
            double p95,
            double p99,
            double rowsSent,
            double rowsChanged,
            double leaderShare,
            double fullScanShare,
            @Nullable String advice,
            List<Double> trend) {}
}
