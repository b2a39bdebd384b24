package io.shareddb.api.admin.monitor;

import org.jspecify.annotations.Nullable;

/**
 * A node's local statistics for the last second.
 *
 * @param startedAt the start time of the operator, in ISO 8601 and UTC
 * @param version the version of Shared DB
 * @param clients the number of connected clients
 * @param waiting the number of statements that are waiting for a leader
 * @param readsPerSecond the rate of statements that completed without a commit
 * @param commitP50Millis the median time that commits waited for a quorum; null if there were no commits
 * @param commitP99Millis the 99th percentile of that time; null if there were no commits
 * @param dataBytes the size of the engine's files; 0 if unknown
 * @param oldestSeq the oldest transaction that can still be read from the node's log; 0 if unknown
 */
public record NodeStatistics(
        String startedAt,
        String version,
        int clients,
        int waiting,
        double readsPerSecond,
        @Nullable Double commitP50Millis,
        @Nullable Double commitP99Millis,
        long dataBytes,
        long oldestSeq) {}
