package io.shareddb.node.management;

import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.api.admin.cluster.NodeDetails;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.monitor.NodeCounters;
import io.shareddb.api.admin.operation.OperationRegistry;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.settings.SettingsService;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.v1.cluster.ClusterEndpoints;
import io.shareddb.api.v1.cluster.MonitoringEndpoints;
import io.shareddb.api.v1.cluster.NodeBroadcaster;
import io.shareddb.api.v1.cluster.OperationEndpoints;
import io.shareddb.api.v1.cluster.SettingsEndpoints;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.lifecycle.Closer;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The management API features that monitor and administer the cluster. Thread-safe.
 *
 * @param monitor monitors the cluster once it is started
 * @param registry runs the operations of this node
 * @param operations the endpoints through which other features start long-running operations
 * @param groups the endpoint groups of these features
 */
record ClusterFeatures(
        ClusterMonitor monitor, OperationRegistry registry, OperationEndpoints operations, List<EndpointGroup> groups) {
    ClusterFeatures {
        groups = List.copyOf(groups);
    }

    /**
     * Creates the features.
     *
     * @param closer receives the resources to close
     */
    static ClusterFeatures of(
            ManagementService service,
            NodeCounters counters,
            NodeRequests nodes,
            SettingsService settings,
            Supplier<NodeDetails> details,
            NodeLayout layout,
            Closer closer) {
        OperationRegistry registry = closer.register(
                "operations", new OperationRegistry(service.member().name(), Clock.systemUTC()));
        String version = Optional.ofNullable(ClusterFeatures.class.getPackage().getImplementationVersion())
                .orElse("(not packaged)");
        ClusterMonitor monitor = closer.register(
                "monitor",
                new ClusterMonitor(
                        service,
                        counters,
                        nodes,
                        registry,
                        settings,
                        Optional.of(layout.events()),
                        version,
                        Clock.systemUTC()));
        OperationEndpoints operations = new OperationEndpoints(registry, monitor, nodes);
        NodeBroadcaster broadcaster = new NodeBroadcaster(nodes, monitor);
        return new ClusterFeatures(
                monitor,
                registry,
                operations,
                List.of(
                        new ClusterEndpoints(service, monitor, operations, details, broadcaster),
                        operations,
                        new MonitoringEndpoints(monitor, nodes),
                        new SettingsEndpoints(settings, monitor, broadcaster)));
    }
}
