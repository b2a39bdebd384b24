package io.shareddb.api.admin.monitor;

import io.shareddb.api.admin.operation.Operation;
import io.shareddb.api.admin.settings.ChangedSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node tells the others once a second.
 *
 * @param figures of its last second; null right after its start
 * @param leadership what it knows of the last change of leader; null if it saw none
 * @param settings what was changed while nodes ran, as far as it knows
 * @param events those that it has heard of since the caller asked last, oldest first
 * @param operations its own that run or have ended lately
 */
public record NodeReport(
        @Nullable NodeFigures figures,
        @Nullable LeadershipNote leadership,
        @Nullable ChangedSettings settings,
        List<ClusterEvent> events,
        List<Operation> operations) {
    public NodeReport {
        events = List.copyOf(events);
        operations = List.copyOf(operations);
    }
}
