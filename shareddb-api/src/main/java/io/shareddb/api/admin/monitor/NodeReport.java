package io.shareddb.api.admin.monitor;

import io.shareddb.api.admin.operation.Operation;
import io.shareddb.api.admin.settings.ChangedSettings;
import io.shareddb.api.admin.settings.EngineReport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The report that a node's peers fetch whenever its version changes.
 *
 * @param figures the statistics for the last second; null right after startup
 * @param leadership the node's note on the last leader change; null if it has seen none
 * @param settings the runtime changes to settings that the node knows of
 * @param events the events that the node has received since the caller's last poll, oldest first
 * @param operations the node's own running and recently finished operations
 * @param archive the state of the archive; null unless the node leads and has a backup target
 * @param backups the results of backups that the node knows of; null if the node is too old to have them
 * @param version the {@link ClusterMonitor#reportVersion} of this report; null if the node is too old to have one
 * @param engineSettings the node's engine settings; null if the node is too old to have them
 */
public record NodeReport(
        @Nullable NodeStatistics figures,
        @Nullable LeadershipNote leadership,
        @Nullable ChangedSettings settings,
        List<ClusterEvent> events,
        List<Operation> operations,
        @Nullable ArchiveStatus archive,
        @Nullable BackupResults backups,
        @Nullable Long version,
        @Nullable EngineReport engineSettings) {

    public NodeReport {
        events = List.copyOf(events);
        operations = List.copyOf(operations);
    }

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
     * @param diskUsage the space that the node's files occupy; null if unknown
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
            long oldestSeq,
            @Nullable DiskUsage diskUsage) {}

    /**
     * One node's observations at a leader change.
     *
     * @param epoch the epoch of the new leader
     * @param seq the last transaction that the node knew to be committed
     * @param text a human-readable description of the change as the node saw it
     */
    public record LeadershipNote(long epoch, long seq, String text) {}
}
