package io.shareddb.node;

import io.shareddb.api.endpoint.EndpointGroup;
import io.shareddb.api.endpoint.NodeRequests;
import io.shareddb.api.management.ClusterEndpoints;
import io.shareddb.api.management.ManagementService;
import io.shareddb.api.management.NodeComparison;
import io.shareddb.api.management.NodeDetails;
import io.shareddb.api.management.NodeQuestions;
import io.shareddb.api.management.OperationEndpoints;
import io.shareddb.api.management.SettingsEndpoints;
import io.shareddb.api.monitoring.ClusterMonitor;
import io.shareddb.api.monitoring.MonitoringEndpoints;
import io.shareddb.api.monitoring.NodeCounters;
import io.shareddb.api.operation.OperationRegistry;
import io.shareddb.api.settings.SettingsService;
import io.shareddb.node.layout.NodeLayout;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/**
 * What the management API tells of the cluster, and does with it. Thread-safe.
 *
 * @param monitor watches from its start on
 * @param registry runs the operations of this node
 * @param operations where anybody can start something long
 * @param groups of endpoints
 */
record ClusterFeatures(
        ClusterMonitor monitor, OperationRegistry registry, OperationEndpoints operations, List<EndpointGroup> groups) {
    ClusterFeatures {
        groups = List.copyOf(groups);
    }

    /** @param cleanup closes what runs */
    static ClusterFeatures of(
            ManagementService service,
            NodeCounters counters,
            NodeRequests nodes,
            SettingsService settings,
            NodeDetails.Source details,
            NodeLayout layout,
            Cleanup cleanup) {
        OperationRegistry running =
                cleanup.add("operations", new OperationRegistry(service.member().name(), Clock.systemUTC()));
        String version = Optional.ofNullable(ClusterFeatures.class.getPackage().getImplementationVersion())
                .orElse("(not packaged)");
        ClusterMonitor monitor = cleanup.add(
                "monitor",
                new ClusterMonitor(
                        service,
                        counters,
                        nodes,
                        running,
                        settings,
                        Optional.of(layout.events()),
                        version,
                        Clock.systemUTC()));
        OperationEndpoints operations = new OperationEndpoints(running, monitor, nodes);
        NodeQuestions questions = new NodeQuestions(nodes, monitor);
        return new ClusterFeatures(
                monitor,
                running,
                operations,
                List.of(
                        new ClusterEndpoints(
                                service, monitor, operations, new NodeComparison(details, monitor, questions)),
                        operations,
                        new MonitoringEndpoints(monitor, nodes),
                        new SettingsEndpoints(settings, monitor, questions)));
    }
}
