package io.shareddb.api.v1.activity;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One digest in {@code GET /v1/statements}; times of single executions are in milliseconds.
 *
 * @param digest the same for the same text, on every node
 * @param text the statement with question marks for its values
 * @param database the default one of the sessions; null if they had several, or none
 * @param rowsSent for each execution
 * @param rowsChanged for each execution
 * @param leaderShare how many of them the leader executed, 0 to 1
 * @param fullScanShare how many of them found no index, 0 to 1
 * @param advice null for none
 * @param trend seconds that it took in each twelfth of the time asked for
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
