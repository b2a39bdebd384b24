package io.shareddb.api.http.server;

import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.api.admin.cluster.NodeDetails;
import io.shareddb.api.admin.cluster.RestartOperation;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.monitor.DiskUsage;
import io.shareddb.api.admin.monitor.NodeCounters;
import io.shareddb.api.admin.operation.OperationRegistry;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.settings.ChangedSettings;
import io.shareddb.api.admin.settings.SettingsService;
import io.shareddb.api.admin.settings.SettingsService.ClientAccess;
import io.shareddb.api.admin.settings.SettingsService.SettingGroup;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.v1.cluster.ClusterEndpoints;
import io.shareddb.api.v1.cluster.MonitoringEndpoints;
import io.shareddb.api.v1.cluster.NodeBroadcaster;
import io.shareddb.api.v1.cluster.OperationEndpoints;
import io.shareddb.api.v1.cluster.RestartEndpoints;
import io.shareddb.api.v1.cluster.SettingsEndpoints;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.HdrHistogram.Histogram;

/** A test fixture with the cluster endpoints of a node that has no clients. Its monitor polls only on demand. */
final class ClusterEndpointsFixture implements AutoCloseable {
    final ClusterMonitor monitor;
    final OperationRegistry operations = new OperationRegistry("test", Clock.systemUTC());
    private final OneSetting settings = new OneSetting();
    private final ManagementService service;
    private final NodeRequests nodes;

    ClusterEndpointsFixture(ManagementService service, NodeRequests nodes) {
        this.service = service;
        this.nodes = nodes;
        this.monitor = new ClusterMonitor(
                service, new NoClients(), nodes, operations, settings, Optional.empty(), "1.0", Clock.systemUTC());
    }

    List<EndpointGroup> groups() {
        OperationEndpoints endpoints = new OperationEndpoints(operations, monitor, nodes);
        return List.of(
                new ClusterEndpoints(
                        service,
                        monitor,
                        endpoints,
                        () -> NodeDetails.of(Map.of(), Map.of()),
                        new NodeBroadcaster(nodes, monitor)),
                endpoints,
                new RestartEndpoints(new RestartOperation(service, Optional::empty), monitor, operations, endpoints),
                new MonitoringEndpoints(monitor, nodes),
                new SettingsEndpoints(settings, monitor, new NodeBroadcaster(nodes, monitor)));
    }

    @Override
    public void close() {
        monitor.close();
        operations.close();
    }

    /** A settings service with the single setting {@code LEVEL}, which accepts any value. */
    private static final class OneSetting implements SettingsService {
        private volatile ChangedSettings changed = ChangedSettings.NONE;

        @Override
        public List<SettingGroup> groups() {
            String value = changed.values().getOrDefault("LEVEL", "1");
            return List.of(new SettingGroup(
                    "All",
                    List.of(new SettingGroup.SettingView(
                            "LEVEL", value, "1", "1", "cluster", "How much", false, null, null))));
        }

        @Override
        public ChangedSettings changed() {
            return changed;
        }

        @Override
        public ChangedSettings prepareChange(Map<String, Optional<String>> values, long epoch) {
            Map<String, String> all = new HashMap<>();
            values.forEach((name, value) -> value.ifPresent(text -> all.put(name, text)));
            return new ChangedSettings(epoch, changed.number() + 1, all);
        }

        @Override
        public void applyIfNewer(ChangedSettings newer) {
            changed = newer;
        }

        @Override
        public ClientAccess access() {
            return new ClientAccess(List.of(), List.of());
        }

        @Override
        public List<String> ports() {
            return List.of("3307");
        }

        @Override
        public Optional<String> findRule(String address) {
            return Optional.empty();
        }
    }

    private static final class NoClients implements NodeCounters {
        @Override
        public int clients() {
            return 0;
        }

        @Override
        public long reads() {
            return 0;
        }

        @Override
        public int waitingStatements() {
            return 0;
        }

        @Override
        public Histogram commitLatencies() {
            return new Histogram(2);
        }

        @Override
        public Optional<DiskUsage> diskUsage() {
            return Optional.of(new DiskUsage(5, 4, 3, 2, 1, "2026-12-01T10:00:00Z"));
        }

        @Override
        public long oldestSeq() {
            return 1;
        }
    }
}
