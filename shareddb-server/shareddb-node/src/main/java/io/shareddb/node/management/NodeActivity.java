package io.shareddb.node.management;

import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.api.admin.cluster.TimingsSource;
import io.shareddb.api.admin.monitor.ArchiveStatus;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.v1.activity.ItemGatherer;
import io.shareddb.api.v1.activity.SessionEndpoints;
import io.shareddb.api.v1.activity.StatementEndpoints;
import io.shareddb.engine.monitor.StatusReader;
import io.shareddb.log.NodeId;
import io.shareddb.node.admin.AccountRights;
import io.shareddb.node.admin.ClientSessions;
import io.shareddb.node.admin.DurationMetrics;
import io.shareddb.node.admin.EngineMonitor;
import io.shareddb.node.admin.NodeMetrics;
import io.shareddb.node.admin.ProxyStatementSource;
import io.shareddb.node.admin.SlowStatementSampler;
import io.shareddb.node.tls.CertificateWatcher;
import io.shareddb.proxy.ClientEndpoint;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Provides the endpoints and metrics that report a node's client sessions and statements. Thread-safe. */
final class NodeActivity implements AutoCloseable {
    private final String nodeName;
    private final ClientEndpoint proxy;
    private final ItemGatherer gatherer;
    private final AccountRights rights;
    private final EngineMonitor engine;
    private final SlowStatementSampler slowStatements;
    private final CertificateWatcher certificates;
    private @Nullable NodeMetrics metrics; // Guarded by this.

    /**
     * Creates the component and starts sampling slow statements.
     *
     * @param nodeName the node's name
     * @param engine supplies the engine's reader, or empty while this node has no engine
     * @param nodeNames maps node IDs to display names
     */
    NodeActivity(
            String nodeName,
            ClientEndpoint proxy,
            Supplier<Optional<StatusReader>> engine,
            NodeRequests nodes,
            Function<NodeId, String> nodeNames,
            CertificateWatcher certificates) {
        this.nodeName = nodeName;
        this.proxy = proxy;
        this.certificates = certificates;
        this.gatherer = new ItemGatherer(nodes, nodeNames);
        this.rights = new AccountRights(proxy.monitor());
        this.engine = new EngineMonitor(engine);
        this.slowStatements = new SlowStatementSampler(proxy.monitor(), proxy.statistics(), this.engine);
    }

    SessionEndpoints sessionEndpoints() {
        return new SessionEndpoints(new ClientSessions(nodeName, proxy.monitor(), rights, engine), gatherer);
    }

    StatementEndpoints statementEndpoints() {
        return new StatementEndpoints(new ProxyStatementSource(nodeName, proxy.statistics(), rights), gatherer);
    }

    /** Returns the metrics in the Prometheus text format. The first call registers them, which is slow. */
    String scrape(
            ManagementService service,
            ClusterMonitor monitor,
            TimingsSource timings,
            Supplier<Optional<ArchiveStatus>> archive) {
        return metrics(service, monitor, timings, archive).scrape();
    }

    private synchronized NodeMetrics metrics(
            ManagementService service,
            ClusterMonitor monitor,
            TimingsSource timings,
            Supplier<Optional<ArchiveStatus>> archive) {
        if (metrics == null) {
            metrics = new NodeMetrics(
                    new NodeMetrics.Sources(
                            service::status,
                            monitor::view,
                            proxy::clientCount,
                            proxy.metrics(),
                            engine,
                            archive,
                            certificates),
                    new DurationMetrics(timings, proxy.statistics()));
        }
        return metrics;
    }

    @Override
    public synchronized void close() {
        if (metrics != null) {
            metrics.close();
        }
        slowStatements.close();
        engine.close();
    }
}
