package io.shareddb.server.chaos;

import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The results of a chaos run. Not thread-safe. */
final class Report {
    private final Map<String, Object> header = new LinkedHashMap<>();
    private final Map<String, List<Long>> downtimeMillis = new TreeMap<>();
    private final Map<String, List<Long>> recoveryMillis = new TreeMap<>();
    private final Map<String, Map<Outcome, Long>> outcomes = new TreeMap<>();
    private final Map<String, Long> errors = new TreeMap<>();
    private final Map<String, Long> repairs = new TreeMap<>();
    private final List<Long> leaderFaultMillis = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private int faults;

    void putHeader(String name, Object value) {
        header.put(name, value);
    }

    /**
     * Records a fault and its impact.
     *
     * @param group the group of comparable faults; a fault that overlaps an earlier one may leave the cluster without a
     *     quorum
     * @param onlyLeader whether the fault hit the leader of a healthy cluster and left a quorum
     * @param downtime the longest time without an acknowledged write
     * @param recovery the time until every node served again, or a negative value if the run did not wait for recovery
     */
    void recordFault(String group, boolean onlyLeader, Duration downtime, Duration recovery) {
        faults++;
        if (onlyLeader) {
            leaderFaultMillis.add(downtime.toMillis());
        }
        downtimeMillis.computeIfAbsent(group, _ -> new ArrayList<>()).add(downtime.toMillis());
        if (!recovery.isNegative()) {
            recoveryMillis.computeIfAbsent(group, _ -> new ArrayList<>()).add(recovery.toMillis());
        }
    }

    /** Adds the outcomes, errors and violations of a finished round. */
    void addRound(History history) {
        history.outcomes()
                .forEach((workload, counts) ->
                        counts.forEach((outcome, count) -> outcomes.computeIfAbsent(workload, name -> new TreeMap<>())
                                .merge(outcome, count, Long::sum)));
        history.errors().forEach((error, count) -> errors.merge(error, count, Long::sum));
        history.repairs().forEach((repair, count) -> repairs.merge(repair, count, Long::sum));
        violations.addAll(history.violations());
    }

    int faults() {
        return faults;
    }

    List<String> violations() {
        return List.copyOf(violations);
    }

    /** Returns the nearest-rank percentile, for example the median if {@code fraction} is 0.5. */
    static long percentile(List<Long> values, double fraction) {
        List<Long> sorted = new ArrayList<>(values);
        Collections.sort(sorted);
        return sorted.get((int) Math.ceil(fraction * sorted.size()) - 1);
    }

    private static String summarize(List<Long> pausesMillis) {
        return pausesMillis.isEmpty()
                ? "no such fault"
                : "median " + percentile(pausesMillis, 0.5) + " ms, longest " + Collections.max(pausesMillis)
                        + " ms, in " + pausesMillis.size() + " faults";
    }

    void write(Path directory) throws IOException {
        Map<String, Object> json = new LinkedHashMap<>(header);
        json.put("faults", faults);
        json.put("violations", violations);
        json.put("outcomes", outcomes);
        json.put("errors", errors);
        json.put("repairs", repairs);
        json.put("leaderFaultMillis", leaderFaultMillis);
        json.put("unavailableMillis", downtimeMillis);
        json.put("recoveredMillis", recoveryMillis);
        Files.writeString(
                directory.resolve("report.json"),
                JsonMapper.builder()
                        .enable(SerializationFeature.INDENT_OUTPUT)
                        .build()
                        .writeValueAsString(json));
        Files.writeString(directory.resolve("report.txt"), this + "\n");
    }

    @Override
    public String toString() {
        List<String> lines = new ArrayList<>();
        header.forEach((name, value) -> lines.add(name + ": " + value));
        lines.add("faults: " + faults + ", violations: " + violations.size());
        violations.forEach(violation -> lines.add("  VIOLATION " + violation));
        lines.add("pause of writes: "
                + summarize(
                        downtimeMillis.values().stream().flatMap(List::stream).toList()));
        lines.add("pause of writes if only the leader was hit: " + summarize(leaderFaultMillis));
        lines.add(String.format(
                Locale.ROOT,
                "%n%-44s %5s %28s %28s",
                "fault",
                "count",
                "downtime, ms p50/p99/max",
                "recovery, ms p50/max"));
        downtimeMillis.forEach((group, values) -> {
            List<Long> recovered = recoveryMillis.getOrDefault(group, List.of());
            lines.add(String.format(
                    Locale.ROOT,
                    "%-44s %5d %10d %8d %8d %19s",
                    group,
                    values.size(),
                    percentile(values, 0.5),
                    percentile(values, 0.99),
                    Collections.max(values),
                    recovered.isEmpty() ? "-" : percentile(recovered, 0.5) + " / " + Collections.max(recovered)));
        });
        lines.add(String.format(
                Locale.ROOT, "%n%-10s %12s %12s %12s", "workload", "committed", "rolled back", "unknown"));
        outcomes.forEach((workload, counts) -> lines.add(String.format(
                Locale.ROOT,
                "%-10s %12d %12d %12d",
                workload,
                counts.getOrDefault(Outcome.COMMITTED, 0L),
                counts.getOrDefault(Outcome.ROLLED_BACK, 0L),
                counts.getOrDefault(Outcome.UNKNOWN, 0L))));
        lines.add("");
        errors.forEach((error, count) -> lines.add(count + " x " + error));
        lines.add("");
        lines.add("stopped appliers and reseeds:" + (repairs.isEmpty() ? " none" : ""));
        repairs.forEach((repair, count) -> lines.add(count + " x " + repair));
        return String.join(System.lineSeparator(), lines);
    }
}
