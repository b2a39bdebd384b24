package io.shareddb.api.admin.monitor;

import io.shareddb.api.admin.operation.Operation;
import io.shareddb.api.admin.settings.ChangedSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The report that a node's peers poll once a second.
 *
 * @param figures the statistics for the last second; null right after startup
 * @param leadership the node's note on the last leader change; null if it has seen none
 * @param settings the runtime changes to settings that the node knows of
 * @param events the events that the node has received since the caller's last poll, oldest first
 * @param operations the node's own running and recently finished operations
 */
public record NodeReport(
        @Nullable NodeStatistics figures,
        @Nullable LeadershipNote leadership,
        @Nullable ChangedSettings settings,
        List<ClusterEvent> events,
        List<Operation> operations) {
    public NodeReport {
        events = List.copyOf(events);
        operations = List.copyOf(operations);
    }
}
