package io.shareddb.api.admin.check;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of a self-check. {@code openapi/check.yaml} describes the fields.
 *
 * @param outcome {@code equal}, {@code different}, {@code repaired} or {@code incomplete}
 */
public record CheckReport(
        String outcome,
        String summary,
        String endedAt,
        String seq,
        List<String> nodes,
        int tables,
        long rows,
        List<Difference> differences,
        List<Skipped> skipped,
        List<String> repaired) {
    /**
     * An object that differs between nodes.
     *
     * @param aspect {@code existence}, {@code definition} or {@code rows}
     * @param majority the nodes that agree; empty unless they are more than half of all nodes with data
     */
    record Difference(
            String kind,
            String name,
            String aspect,
            String seq,
            List<String> majority,
            List<String> minority,
            List<Row> rows,
            boolean moreRows) {}

    /** A row that differs between nodes. */
    record Row(Map<String, @Nullable String> key, List<Version> versions) {}

    /** One node's version of a row: the number of copies, and the values of the columns that differ. */
    record Version(String node, long count, Map<String, @Nullable String> values) {}

    /** A node or an object that could not be compared. */
    record Skipped(String kind, String name, String reason) {}

    /** Returns a copy of this report with the outcome of a repair attempt. Appends {@code sentence} to the summary. */
    CheckReport withRepairOutcome(String newOutcome, String sentence, List<String> reseeded, Instant now) {
        return new CheckReport(
                newOutcome,
                summary + " " + sentence,
                now.toString(),
                seq,
                nodes,
                tables,
                rows,
                differences,
                skipped,
                reseeded);
    }
}
