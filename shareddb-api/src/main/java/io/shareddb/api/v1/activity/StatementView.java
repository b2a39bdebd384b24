package io.shareddb.api.v1.activity;

import java.util.List;
import org.jspecify.annotations.Nullable;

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
public record StatementView(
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
        List<Double> trend) {
    public StatementView {
        trend = List.copyOf(trend);
    }
}
