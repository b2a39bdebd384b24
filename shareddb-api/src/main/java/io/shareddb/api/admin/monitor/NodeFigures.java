package io.shareddb.api.admin.monitor;

import org.jspecify.annotations.Nullable;

/**
 * What only a node itself knows of its last second.
 *
 * @param startedAt its operator; ISO 8601, UTC
 * @param version of Shared DB
 * @param clients that are connected to it
 * @param waiting their statements that wait for a leader
 * @param readsPerSecond statements that it answered without a commit
 * @param commitP50Millis how long half of the commits waited for a majority at most; null if it took none
 * @param commitP99Millis the same for 99 of 100
 * @param dataBytes what its engine's files take; 0 if that is not known
 * @param oldestSeq the oldest transaction that can still be read from its log; 0 if that is not known
 */
public record NodeFigures(
        String startedAt,
        String version,
        int clients,
        int waiting,
        double readsPerSecond,
        @Nullable Double commitP50Millis,
        @Nullable Double commitP99Millis,
        long dataBytes,
        long oldestSeq) {}
