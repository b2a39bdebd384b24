package io.shareddb.node.management;

import io.shareddb.api.admin.audit.AuditWriter;
import io.shareddb.api.admin.backup.BackupFeature;
import io.shareddb.api.admin.check.CheckScheduler;
import io.shareddb.api.admin.check.SelfCheck;
import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.api.admin.cluster.NodeDetails;
import io.shareddb.api.admin.cluster.RestartOperation;
import io.shareddb.api.admin.cluster.TimingsSource;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.settings.EngineSettings;
import io.shareddb.api.admin.settings.EngineSettingsSync;
import io.shareddb.api.admin.settings.LocalEngineSettings;
import io.shareddb.api.compat.FluxBackupEndpoints;
import io.shareddb.api.compat.FluxEndpoints;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.server.ManagementServer;
import io.shareddb.api.peer.HttpPeerClient;
import io.shareddb.api.v1.backup.BackupEndpoints;
import io.shareddb.api.v1.backup.RestoreEndpoints;
import io.shareddb.api.v1.cluster.CheckEndpoints;
import io.shareddb.api.v1.cluster.DiagnosticsEndpoints;
import io.shareddb.api.v1.cluster.EngineEndpoints;
import io.shareddb.api.v1.cluster.EngineSettingsEndpoints;
import io.shareddb.api.v1.cluster.RestartEndpoints;
import io.shareddb.api.v1.data.DataEndpoints;
import io.shareddb.api.v1.data.QueryEndpoints;
import io.shareddb.api.v1.history.ChangeEndpoints;
import io.shareddb.api.v1.history.HistoryEndpoints;
import io.shareddb.api.v1.history.OriginEndpoints;
import io.shareddb.cluster.discovery.FluxInstances;
import io.shareddb.cluster.member.Member;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.history.NodeHistory;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.engine.monitor.StatusReader;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.log.NodeId;
import io.shareddb.log.ReadDemand;
import io.shareddb.log.history.LogHistory;
import io.shareddb.node.admin.Diagnostics;
import io.shareddb.node.admin.PeerRequests;
import io.shareddb.node.admin.RuntimeSettings;
import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.config.internal.SettingSources;
import io.shareddb.node.disk.DiskUsageMeter;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.lifecycle.Closer;
import io.shareddb.node.member.ClusterMember;
import io.shareddb.node.member.CurrentMember;
import io.shareddb.node.proxy.ProxyView;
import io.shareddb.node.tls.CertificateWatcher;
import io.shareddb.node.tls.NodeTrust;
import io.shareddb.proxy.AdminClient;
import io.shareddb.proxy.ClientEndpoint;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.NodeProxy;
import io.shareddb.proxy.config.ClientAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLContext;

/**
 * The management API of a node, assembled from its features. Thread-safe.
 *
 * @param server the HTTP server, which is already listening
 * @param monitor the cluster monitor, which the node must start
 * @param secretRotation reports whether a previous cluster secret may still work
 * @param audit records changes in the audit log
 * @param backups the backups, whose archiving the node must stop before its log
 * @param engineSettings the engine settings, to which the node must attach its engine
 */
public record ManagementApi(
        ManagementServer server,
        ClusterMonitor monitor,
        SecretRotation secretRotation,
        AuditWriter audit,
        BackupFeature backups,
        EngineSettings engineSettings) {

    /**
     * The parts of a node on which the API depends.
     *
     * @param member supplies the cluster member, or empty until the node has joined its cluster
     * @param clients the addresses that may connect
     * @param fluxNodes the machines of the nodes, or empty unless the nodes are instances of a Flux application
     * @param tls the TLS context of the admin port, or empty if the port serves only plain HTTP
     */
    public record Node(
            RuntimeSettings settings,
            LocalEngineSettings engineSettings,
            ManagementService service,
            CurrentMember member,
            NodeProxy proxy,
            ProxyView view,
            HttpPeerClient peers,
            NodeTrust trust,
            ClientAddresses clients,
            Optional<FluxInstances> fluxNodes,
            Optional<SSLContext> tls,
            CertificateWatcher certificates,
            MemoryBudget memory)
            implements AdminClient.NodeNames {
        NodeConfig config() {
            return settings.current();
        }

        NodeLayout layout() {
            return new NodeLayout(config().dataDirectory());
        }

        InetSocketAddress address(int port) {
            return new InetSocketAddress(config().ports().bindAddress(), port);
        }

        List<Member> members() {
            return member.members();
        }

        /** Returns a stage that completes when this node's log has every commit that a client has seen. */
        CompletionStage<?> catchUp() {
            CommittedHistory committed = view.history().forInternalReads();
            return committed.readIndex().thenCompose(seq -> {
                committed.expedite(ReadDemand.WAITING);
                return committed.whenCommitted(seq);
            });
        }

        Optional<LogHistory> history() {
            return member.get().filter(ClusterMember::isLogStarted).map(ClusterMember::history);
        }

        /**
         * Returns the transaction history, or empty until the node has joined its cluster.
         *
         * @throws ProblemException if the engine family has no history
         */
        Optional<NodeHistory> nodeHistory() {
            return member.get()
                    .map(joined -> joined.nodeHistory()
                            .orElseThrow(() -> new ProblemException(Problem.notSupported(
                                    "the transaction history, with undo and the change stream,"))));
        }

        Optional<StatusReader> engineStatus() {
            return member.get().flatMap(joined -> joined.capabilities().statusReader());
        }

        Optional<NodeId> leaderId() {
            return Optional.ofNullable(service.status().leader());
        }

        String nameOf(NodeId id) {
            return member.get()
                    .flatMap(joined -> joined.member(id))
                    .map(Member::name)
                    .orElse(id.value());
        }

        @Override
        public String localName() {
            return service.member().name();
        }

        @Override
        public String leaderName() {
            return leaderId().map(this::nameOf).orElse("");
        }

        @Override
        public boolean isLeader() {
            return service.status().state() == NodeState.LEADING;
        }
    }

    /** Starts the API, and registers its parts with {@code closer}. */
    public static ManagementApi start(Node node, Closer closer) throws IOException {
        ManagementService service = node.service();
        ClientEndpoint proxy = node.proxy().endpoint();
        NodeRequests nodes = new PeerRequests(service.member().id(), node::leaderId, node::members, node.peers());
        AdminClient sqlConnections = newClient(node, closer);
        TimingsSource timings = new CommitStages(
                () -> node.member().get().flatMap(ClusterMember::captureTimings),
                () -> node.member().get().map(ClusterMember::logTimings),
                proxy::metrics);
        ClusterFeatures cluster = clusterFeatures(node, nodes, timings, closer);
        // Access control has its own sessions, so that long queries delay neither logins nor the audit log.
        ApiAccess access = ApiAccess.of(node, newClient(node, closer), nodes, cluster.monitor(), closer);
        NodeActivity activity = closer.register(
                "activity",
                new NodeActivity(
                        node.localName(), proxy, node::engineStatus, nodes, node::nameOf, node.certificates()));

        List<EndpointGroup> features = new ArrayList<>(access.endpoints());
        features.addAll(cluster.groups());
        features.add(restartEndpoints(node, cluster));
        AuditWriter audit = access.access().audit().orElseThrow();
        EngineSettings engineSettings = engineSettings(node, nodes, cluster.monitor(), audit, closer);
        features.add(new EngineSettingsEndpoints(engineSettings, cluster.monitor()));
        features.add(new DiagnosticsEndpoints(Diagnostics.of(node.layout(), node.config())));
        BackupFeature backups = closer.register(
                "backups",
                new BackupFeature(new NodeBackups(node, sqlConnections), cluster.monitor(), nodes, cluster.registry()));
        features.add(selfCheckEndpoints(node, nodes, cluster, backups, closer));
        EngineProvider provider = node.config().engineProvider();
        List<EndpointGroup> backupEndpoints = List.of(
                new BackupEndpoints(
                        backups, cluster.operations(), EndpointGroup.find(features, "PATCH", "/v1/settings")),
                new RestoreEndpoints(backups, cluster.operations(), provider.features()));
        features.addAll(backupEndpoints);
        features.add(new FluxBackupEndpoints(backupEndpoints));

        features.add(
                new EngineEndpoints(provider, SettingSources.defaultText(Setting.DB_USER, provider), sqlConnections));
        features.add(new DataEndpoints(sqlConnections));
        features.add(new QueryEndpoints(sqlConnections, backups::connectionsAt));
        features.addAll(historyEndpoints(node, nodes, sqlConnections));
        features.add(new ChangeEndpoints(
                node::history,
                () -> node.nodeHistory().map(NodeHistory::decoder),
                () -> node.view().readRefusalDuration().isPresent()));
        features.add(activity.sessionEndpoints());
        features.add(activity.statementEndpoints());
        features.add(new FluxEndpoints(
                service,
                host -> node.fluxNodes().flatMap(instances -> instances.machine(host)),
                cluster.registry(),
                new RetainedTransactions(node.member()),
                access.endpoints()));

        ManagementServer server = new ManagementServer(
                node.address(node.config().ports().admin()),
                access.access(),
                service,
                timings,
                () -> activity.scrape(service, cluster.monitor(), timings, backups::archiveStatus),
                ManagementApi.class.getClassLoader(),
                nodes,
                features);
        return new ManagementApi(
                closer.register("management API", server),
                cluster.monitor(),
                access.rotation(),
                audit,
                backups,
                engineSettings);
    }

    private static EngineSettings engineSettings(
            Node node, NodeRequests nodes, ClusterMonitor monitor, AuditWriter audit, Closer closer) {
        LocalEngineSettings local = node.engineSettings();
        EngineSettingsSync sync =
                closer.register("engine settings", new EngineSettingsSync(local, nodes, node.localName()));
        monitor.watchEngineSettings(local, sync::onPeerReport);
        return new EngineSettings(local, sync, new EngineSettingsHost(monitor, audit, node::nameOf));
    }

    private static List<EndpointGroup> historyEndpoints(Node node, NodeRequests nodes, SqlConnections sqlConnections) {

        OriginEndpoints origins = new OriginEndpoints(node::nodeHistory, nodes, node::nameOf);
        return List.of(
                new HistoryEndpoints(
                        () -> node.nodeHistory().map(NodeHistory::transactions),
                        node::catchUp,
                        origins,
                        sqlConnections,
                        node.config().engineProvider().undo(),
                        Clock.systemUTC()),
                origins);
    }

    private static EndpointGroup restartEndpoints(Node node, ClusterFeatures cluster) {
        var operation =
                new RestartOperation(node.service(), () -> node.member().get().map(ClusterMember::restart));
        return new RestartEndpoints(operation, cluster.monitor(), cluster.registry(), cluster.operations());
    }

    private static AdminClient newClient(Node node, Closer closer) {
        return closer.register("admin client", node.proxy().newAdminClient(node));
    }

    private static ClusterFeatures clusterFeatures(
            Node node, NodeRequests nodes, TimingsSource timings, Closer closer) {
        NodeConfig config = node.config();
        DiskUsageMeter disk = DiskUsageMeter.start(
                config.nodeName(), config.dataDirectory(), config.backups().directory());
        return ClusterFeatures.of(
                node.service(),
                new NodeUsage(node.proxy().endpoint(), node.member(), closer.register("disk usage", disk)),
                nodes,
                node.settings(),
                () -> NodeDetails.of(
                        timings.timings(),
                        node.engineStatus().map(StatusReader::variables).orElse(Map.of())),
                node.layout(),
                closer);
    }

    private static EndpointGroup selfCheckEndpoints(
            Node node, NodeRequests nodes, ClusterFeatures cluster, BackupFeature backups, Closer closer) {
        Clock clock = Clock.systemUTC();
        SelfCheck check = new SelfCheck(
                node.service(),
                () -> node.member().get().flatMap(ClusterMember::checkedEngine),
                () -> node.member().get().map(ClusterMember::supportsSelfCheck).orElse(true),
                cluster.monitor(),
                nodes,
                node.settings().store(),
                clock);
        closer.register(
                "self-check",
                new CheckScheduler(
                        check,
                        () -> node.config().check(),
                        cluster.monitor(),
                        cluster.registry(),
                        backups::requireAfterSchemaChange,
                        clock));
        return new CheckEndpoints(
                check, cluster.operations(), nodes, () -> node.config().check().repair());
    }
}
