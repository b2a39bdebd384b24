package io.shareddb.node.runtime;

import io.netty.util.NetUtil;
import io.shareddb.api.admin.backup.archive.RecoveryCheck;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.settings.LocalEngineSettings;
import io.shareddb.api.http.HttpServer.HttpBindException;
import io.shareddb.api.peer.ClusterServer;
import io.shareddb.api.peer.ClusterService;
import io.shareddb.api.peer.HttpPeerClient;
import io.shareddb.cluster.bootstrap.Bootstrap;
import io.shareddb.cluster.bootstrap.Bootstrap.BootstrapConfig;
import io.shareddb.cluster.discovery.Discovery;
import io.shareddb.cluster.discovery.FluxInstances;
import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.member.StateException;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.Condition;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.recovery.ReplicaPromotion;
import io.shareddb.cluster.repair.RestartRequiredException;
import io.shareddb.cluster.secret.SecretState;
import io.shareddb.engine.EngineProbeResult;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.engine.spi.Feature;
import io.shareddb.log.RemovedException;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.Folders;
import io.shareddb.log.raft.RaftReplicatedLog;
import io.shareddb.log.tls.PendingConnections;
import io.shareddb.log.transport.SharedPort;
import io.shareddb.node.accounts.AccountOperations;
import io.shareddb.node.accounts.PasswordResetWatcher;
import io.shareddb.node.admin.RuntimeSettings;
import io.shareddb.node.config.internal.AccessConfig;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.config.internal.Ports;
import io.shareddb.node.engine.EngineProbe;
import io.shareddb.node.engine.NodeEngineFactory;
import io.shareddb.node.layout.DirectoryDiagnosis;
import io.shareddb.node.layout.FormatFile;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.layout.PasswordInbox;
import io.shareddb.node.layout.PidFile;
import io.shareddb.node.lifecycle.Closer;
import io.shareddb.node.lifecycle.Preloader;
import io.shareddb.node.management.ManagementApi;
import io.shareddb.node.member.ClusterMember;
import io.shareddb.node.member.CurrentMember;
import io.shareddb.node.member.MemberContext;
import io.shareddb.node.member.Peers;
import io.shareddb.node.member.RetiredLog;
import io.shareddb.node.proxy.ProxySettings;
import io.shareddb.node.proxy.ProxyView;
import io.shareddb.node.tls.BackupAuthority;
import io.shareddb.node.tls.CertificateUse;
import io.shareddb.node.tls.CertificateWatcher;
import io.shareddb.node.tls.NodeTrust;
import io.shareddb.node.tls.PortTls;
import io.shareddb.proxy.ClientEndpoint;
import io.shareddb.proxy.NodeProxy;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.AddressAllowList;
import io.shareddb.proxy.config.ClientAddresses;
import io.shareddb.proxy.config.ClientTls;
import io.shareddb.proxy.config.ProxyConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts of one running node: its ports, its engine and its copy of the Raft log. Thread-safe. */
public final class NodeRuntime implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeRuntime.class);
    private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "::1", "localhost", "127.0.0.0/8");

    private static final Duration DISCOVERY_INTERVAL = Duration.ofMillis(200);

    private final RuntimeSettings settings;
    private final NodeConfig config; // The configuration at startup.
    private final NodeLayout layout;
    private final Closer closer = new Closer();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final CurrentMember member = new CurrentMember();
    private final LocalNode local;
    private final RestoredSettings restoredSettings;
    private final Member self;
    private final FileStateStore store;
    private final CertificateWatcher certificates;
    private final NodeTrust trust;
    // Members of a cluster that is adding this node.
    private final Set<PeerAddress> announcedPeers = ConcurrentHashMap.newKeySet();
    private final Discovery discovery;
    private final HttpPeerClient peerClient;
    private final Promoter promoter;
    private final NodeEngineFactory engineFactory;
    private final EngineProbe engineProbe;
    private final Bootstrap.BootstrapEngine bootstrapEngine;
    private final Bootstrap bootstrap;
    private final LocalEngineSettings engineSettings;
    private final ProxyView view;
    private final LoginProbe loginProbe = new LoginProbe();
    private final Thread joinThread;
    private final NodeProxy proxy;
    private final ManagementApi management;
    private final SharedPort clusterPort;
    private final InitialData initialData;
    private volatile ClientAddresses allowList;
    // The reason why this node is inactive. An inactive node keeps running only to report this reason.
    private volatile @Nullable String inactiveReason;
    private volatile String rebuildProgress = "";
    private boolean closed; // guarded by this

    private NodeRuntime(NodeConfig initialConfig) throws IOException {
        this.layout = new NodeLayout(initialConfig.dataDirectory());
        var _ = FormatFile.read(layout); // Refuses another format before the lock changes a file.
        Folders.makePrivate(layout.directory());
        for (Path part : List.of(layout.data(), layout.log(), layout.history(), layout.dumps())) {
            Folders.tryRestrict(part); // The part may be a link to another disk, or a copy on a shared volume.
        }
        closer.register("lock", PidFile.acquire(layout.operatorPid()));
        try {
            FormatFile.claim(layout, initialConfig.engine().family());
            layout.prepareVolumes();
            store = new FileStateStore(layout.directory());
            certificates = closer.register(
                    "certificates", new CertificateWatcher(initialConfig.nodeName(), InstantSource.system()));
            settings = new RuntimeSettings(initialConfig, store, certificates);
            config = settings.current();
            allowList = AddressAllowList.of(config.access().allowedClients());
            local = LocalNode.open(store, config.nodeName());
            restoredSettings = new RestoredSettings(settings, local);
            self = self(
                    config,
                    local,
                    ReplicaPromotion.resolveKind(store, config.cluster().kind()));
            trust = NodeTrust.open(config, store);
            trust.watch(config, certificates);
            BackupAuthority.watch(config, certificates);
            Optional<FluxInstances> fluxNodes = Peers.fluxNodes(config.cluster(), closer);
            Discovery listedPeers = Peers.discovery(config.cluster(), fluxNodes);
            discovery = () -> {
                Set<PeerAddress> all = new HashSet<>(listedPeers.addresses());
                all.addAll(announcedPeers);
                return all;
            };
            peerClient = closer.register("peer client", new HttpPeerClient(self.id(), trust.tls()));
            RecoveryCheck archive = new RecoveryCheck(
                    config.backups().target(),
                    config.backups().codec(),
                    config.engineProvider().families());
            promoter = new Promoter(local, store, member, peerClient, archive, failure::complete);
            closer.register("promotion", () -> promoter.applyPending(layout, config.engineProvider()));
            engineFactory = new NodeEngineFactory(config, layout);
            engineProbe = closer.register(
                    "engine probe",
                    isWitness() ? EngineProbe.fixed(EngineProbeResult.NONE) : engineFactory.startProbe(local));
            bootstrapEngine = engineFactory.forBootstrap(engineProbe);
            bootstrap = new Bootstrap(
                    local,
                    self,
                    new BootstrapConfig(
                            config.cluster().name(),
                            config.cluster().size(),
                            DISCOVERY_INTERVAL,
                            config.cluster().adopt()),
                    discovery,
                    peerClient,
                    () -> UUID.randomUUID().toString(),
                    bootstrapEngine,
                    peerClient,
                    store,
                    start -> RaftReplicatedLog.reset(layout.log(), start.position(), start.members(), start.payload()));
            engineSettings = new LocalEngineSettings(self.id(), self.name(), settings.engine());
            view = new ProxyView(self.id(), member, peerClient, engineSettings::restrict);
            engineSettings.addListener(view::restrictionChanged);

            ClientAddresses clients = clientAddresses();
            PortTls tls = PortTls.of(config, certificates);
            checkPortAvailable(config.ports().client());
            proxy = closer.register("proxy", createProxy(ProxySettings.of(config, clients, tls.client())));
            if (config.ports().client() == 0) {
                proxy.endpoint().listen(); // The management API needs the port number.
            }
            view.onChange(role -> listenIfServing(role.state(), role.readable()));
            settings.onChange(this::applyConfig);
            engineSettings.addListener(proxy::onEngineSettingsChanged);
            initialData = closer.register("initial data", new InitialData(config, proxy, failure::complete));

            management = ManagementApi.start(
                    new ManagementApi.Node(
                            settings,
                            engineSettings,
                            new ManagementHandler(
                                    config.cluster().name(), self, local, member, this::status, peerClient, promoter),
                            member,
                            proxy,
                            view,
                            peerClient,
                            trust,
                            clients,
                            fluxNodes,
                            tls.admin(),
                            certificates,
                            engineFactory.memory()),
                    closer);
            settings.onChange(current -> management.monitor().idleDetector().recordActivity());
            closer.register(
                    "password requests",
                    new PasswordResetWatcher(
                            new PasswordInbox(layout),
                            request -> member.call(
                                    joined -> new AccountOperations(joined, proxy, peerClient).resetPassword(request)),
                            management.audit(),
                            management.monitor().idleDetector()));
            ClusterService peerHandler = new PeerHandler(
                    self,
                    member,
                    this::report,
                    bootstrap,
                    announcedPeers,
                    proxy,
                    management.server(),
                    peerClient,
                    promoter);
            PendingConnections pending = new PendingConnections(SharedPort.MAX_PENDING);
            ClusterServer clusterApi = closer.register(
                    "cluster API",
                    ClusterServer.behindSharedPort(pending, config.nodeName(), trust.tls(), peerHandler));
            clusterPort = closer.register(
                    "cluster port", new SharedPort(address(config.ports().cluster()), clusterApi.address(), pending));
        } catch (HttpBindException e) {
            closer.close();
            throw new IOException(e.getMessage(), e);
        } catch (IOException | RuntimeException e) {
            closer.close();
            throw e;
        }
        joinThread = DaemonThreads.create(config.nodeName() + "-join", this::join);
    }

    /**
     * Starts a node. Locks its directory and binds its ports, and then bootstraps or joins its cluster in the
     * background. See {@link #awaitReady}.
     *
     * @param roleListener receives each change of the role, and must not block
     * @throws IOException if the directory or a port is unavailable; the message names it
     */
    public static NodeRuntime start(NodeConfig config, Consumer<RoleView> roleListener) throws IOException {
        var preloading = Preloader.start(config.nodeName(), config.trust().tls());
        NodeRuntime node = null;
        try {
            node = new NodeRuntime(config);
        } catch (IOException | UncheckedIOException | StateException e) {
            DirectoryDiagnosis.requireFreeSpace(config.dataDirectory(), e);
            DirectoryDiagnosis.requireWritable(config.dataDirectory(), e);
            throw e;
        } finally {
            if (node == null) {
                preloading.join(); // The caller may end the process now.
            }
        }
        log.info(
                "{} starts: id={} directory={} client={} cluster={} admin={}",
                config.nodeName(),
                node.self.id(),
                config.dataDirectory(),
                config.ports().client(),
                config.ports().cluster(),
                config.ports().admin());
        node.management.monitor().start();
        node.certificates.start(node::recordCertificateEvent);
        node.view.onChange(roleListener);
        node.joinThread.start();
        return node;
    }

    private void recordCertificateEvent(String level, String text, String detail) {
        ClusterMonitor monitor = management.monitor();
        monitor.recordEvent("certificate", level, monitor.name(self.id()), text, detail);
    }

    private static Member self(NodeConfig config, LocalNode local, NodeKind kind) {
        if (kind != config.cluster().kind()) {
            log.warn("{} was promoted, and ignores NODE_KIND=replica; set NODE_KIND=full", config.nodeName());
        }
        Ports ports = config.ports();
        return new Member(
                local.id(),
                config.nodeName(),
                ports.advertiseHost(),
                ports.advertisedClient(),
                ports.advertisedCluster(),
                ports.admin(),
                kind,
                UUID.randomUUID().toString());
    }

    private InetSocketAddress address(int port) {
        return new InetSocketAddress(config.ports().bindAddress(), port);
    }

    /**
     * Opens the client port once startup is complete. Until then, a refused connection makes clients try another node.
     */
    private void listenIfServing(NodeState state, boolean readable) {
        if (state != NodeState.STARTING || readable) {
            try {
                proxy.endpoint().listen();
            } catch (IOException e) {
                failure.complete(e);
            }
        }
    }

    /** Fails at startup if the port is in use. The proxy itself binds the port only later. */
    private void checkPortAvailable(int port) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(address(port));
        } catch (IOException e) {
            throw new IOException("cannot listen on " + address(port) + ": " + e.getMessage(), e);
        }
    }

    private NodeProxy createProxy(ProxyConfig proxyConfig) {
        AccessConfig access = config.access();
        WireProtocol.LoginPolicy logins = new WireProtocol.LoginPolicy(
                user -> access.engineAccounts() || access.user().equals(user),
                access.leaderOnly(),
                access.replicaSetName(),
                this::allowsRemoteClients,
                trust::peerKeys);
        return WireProtocol.find(config.engineProvider().name()).create(proxyConfig, logins, view);
    }

    private boolean allowsRemoteClients() {
        return !config.ports().isLoopback()
                && !LOOPBACK.containsAll(settings.current().access().allowedClients());
    }

    private NodeStatus addLoginProblem(NodeStatus status) {
        String advice = "; to create an account, run 'shareddb account reset-password' on a node's machine";
        return proxy.loginProblem()
                .map(problem -> switch (problem) {
                    case NO_USABLE_ACCOUNT ->
                        status.withCondition(
                                Condition.LOCKED_OUT, ": no account has a password that can be checked" + advice);
                    case LOCAL_ACCOUNTS_ONLY ->
                        status.withAddedReason(
                                "remote clients cannot log in: all accounts are limited to this machine" + advice);
                })
                .orElse(status);
    }

    private ClientAddresses clientAddresses() {
        ClientAddresses current =
                address -> (address.isLoopbackAddress() || !restoredSettings.isPending()) && allowList.allows(address);
        return config.access()
                .flux()
                .map(application -> current.or(Peers.clients(application, closer)))
                .orElse(current);
    }

    /** Applies settings that were changed at runtime. */
    private void applyConfig(NodeConfig current) {
        allowList = AddressAllowList.of(current.access().allowedClients());
        proxy.endpoint().reconfigure(ProxySettings.of(current, allowList, ClientTls.NONE));
    }

    /**
     * Registers a listener that receives the configuration now and after every cluster-wide change. The listener must
     * not block.
     */
    public void onChange(Consumer<NodeConfig> listener) {
        settings.onChange(listener);
    }

    /** Joins or bootstraps the cluster, and starts the components of a member. */
    private void join() {
        // If the join fails, this closer releases the resources of the partly constructed member.
        try (Closer memberResources = new Closer()) {
            if (!isWitness()) {
                engineFactory.checkBinaries();
            }
            promoter.checkNotReplaced();
            if (local.removalReason().isPresent()) {
                inactiveReason =
                        new RemovedException(self.id(), local.removalReason().get()).getMessage();
                log.error("{} is inactive: {}", config.nodeName(), inactiveReason);
                return;
            }
            if (local.acceptedPlan().isEmpty()) {
                engineFactory.checkExistingData();
            }
            Optional<String> obsoleteLog = local.obsoleteLog();
            if (obsoleteLog.isPresent()) {
                new RetiredLog(layout).moveAside(obsoleteLog.get());
            }
            Membership membership = bootstrap.form(
                    reason -> member.setWaitReason(engineProbe.statusReason().orElse(reason)));
            engineProbe.close();
            restoredSettings.apply(membership, management.monitor());
            if (!isWitness()) {
                engineFactory.rebuildIfPlanned(membership, local, store, progress -> rebuildProgress = progress);
                rebuildProgress = "";
            }
            Optional<EngineProcess> engine = isWitness()
                    ? Optional.empty()
                    : Optional.of(
                            engineFactory.create(membership, local, trust::peerKeysForEngine, member::setWaitReason));
            engine.ifPresent(created -> attachSettings(created, membership));
            MemberContext context = new MemberContext(
                    config,
                    membership,
                    self,
                    local,
                    store,
                    discovery,
                    peerClient,
                    trust.tls(),
                    clusterPort,
                    engine,
                    proxy.endpoint(),
                    engineSettings::refusesDecisive,
                    management.monitor().idleDetector(),
                    failure::complete);
            ClusterMember joined = new ClusterMember(context, memberResources);
            member.set(joined);
            memberResources.releaseOwnership();

            settings.onChange(
                    current -> joined.flowControl().setMaxLag(current.limits().flowControlLag()));
            proxy.observe(joined.history());
            joined.tunnels().serve(ClientEndpoint.TUNNEL_SERVICE, proxy.endpoint()::acceptTunnel);
            joined.role().addListener(management.engineSettings().sync()::onRole);
            joined.role().addListener(view::roleChanged);
            initialData.watch(joined);
            joined.role().addListener(management.monitor().roleListener());
            joined.addPeerListener(management.monitor()::onPeerReport);
            joined.addPeerListener(promoter::onPeerReport);
            joined.poller().refusal().thenAccept(this::stopAsCopy);
            joined.start();
        } catch (InterruptedException e) {
            log.debug("{} was closed before it became a member", config.nodeName());
        } catch (IOException | RuntimeException e) {
            failure.complete(e);
        }
    }

    private void attachSettings(EngineProcess engine, Membership membership) {
        if (self.id().equals(membership.adopted()) && membership.rebuild() == null && !local.hasCreatedLog()) {
            settings.engine().expectAdoption();
        }
        management.engineSettings().attach(engine, management.monitor().idleDetector());
    }

    /** The refusal is permanent, because the copy would otherwise take over at the original's next restart. */
    private void stopAsCopy(String reason) {
        try {
            local.markRemoved(reason);
        } finally {
            failure.complete(new RestartRequiredException(self.id() + " " + reason));
        }
    }

    /** Waits until {@link #isReady}, and fails if the node does. */
    public void awaitReady(Duration timeout) throws InterruptedException, TimeoutException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!isReady()) {
            if (failure.isDone()) {
                throw new IllegalStateException("the node has failed", failure.join());
            }
            if (System.nanoTime() > deadline) {
                NodeStatus current = status();
                throw new TimeoutException(config.nodeName() + " is not ready within " + timeout.toMillis()
                        + "ms: state=" + current.state() + " " + current.reason());
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    /** Returns whether clients can use this node now. Does not block. */
    public boolean isReady() {
        NodeStatus current = status();
        boolean isLeader = current.state() == NodeState.LEADING || self.id().equals(current.leader());
        boolean serving = isLeader
                ? current.writable()
                : current.servesAsFollower(
                        member.get().map(ClusterMember::peers).orElse(List.of()));
        return serving
                && initialData.isComplete()
                && (current.answersReads() || isWitness())
                && current.leader() != null;
    }

    private boolean isWitness() {
        return config.cluster().kind() == NodeKind.WITNESS;
    }

    /** Returns the current status of the node. Does not block. */
    public NodeStatus status() {
        Optional<ClusterMember> joined = member.get();
        if (joined.isPresent()) {
            NodeStatus current = joined.get().status();
            // A node that reports itself as serving must accept clients.
            listenIfServing(current.state(), current.readable());
            if (current.readable()) {
                current = initialData.addCondition(current);
            }
            if (current.readable() || current.writable()) {
                Optional<String> refusal = loginProbe.problem(view::runningEngine);
                if (refusal.isPresent()) {
                    current = current.withCondition(Condition.LOGINS_FAIL, ": " + refusal.get());
                }
            }
            if (current.writable()
                    && view.fence().isClosed()
                    && view.fence().selection().isEmpty()) {
                current = current.withCondition(Condition.RESTORING, "");
            }
            if (current.engine() != null) {
                String version = current.engine().version();
                current = current.withWarning(engineFactory.securityWarning(version, member.members()));
            }
            if (certificates.hasExpired(CertificateUse.NODE)) {
                current = current.withCondition(Condition.CERTIFICATE_EXPIRED, "");
            }
            return engineSettings
                    .addTo(addLoginProblem(current))
                    .withWarning(certificates.warning())
                    .withWarning(management.secretRotation().warning());
        }
        Throwable cause = failure.getNow(null);
        String reason = cause == null ? inactiveReason : String.valueOf(cause.getMessage());
        String progress = rebuildProgress;
        NodeStatus status = reason != null
                ? NodeStatus.withoutEngine(NodeState.FAILED, reason, 0, null, 0)
                : NodeStatus.withoutEngine(
                                NodeState.STARTING, progress.isEmpty() ? member.waitReason() : "", 0, null, 0)
                        .withProgress(progress);
        return status.withCondition(Condition.NOT_VOTING, "");
    }

    private PeerReport report() {
        SecretState secrets = trust.state();
        return new PeerReport(
                config.cluster().name(),
                config.cluster().size(),
                self,
                local.acceptedPlan().orElse(null),
                local.formedCluster().isPresent(),
                local.acceptedPlan().isPresent()
                        ? null
                        : bootstrapEngine.probeResult().orElse(null),
                config.cluster().adopt(),
                local.removalReason().isPresent() ? status().withCondition(Condition.EXCLUDED, "") : status(),
                member.get()
                        .flatMap(joined -> joined.membershipManager().members())
                        .orElse(null),
                member.members(),
                secrets.inUse(),
                secrets,
                management.monitor().reportVersion(),
                promoter.completed().orElse(null));
    }

    /** Returns the current role, which the listener may not have received yet. Does not block. */
    public RoleView role() {
        return view.role();
    }

    /** Returns the management API, for the program that embeds this node. */
    public ManagementApi management() {
        return management;
    }

    /** Returns the port for clients, which opens when the node has started; see {@link #awaitReady}. */
    public int clientPort() {
        return proxy.endpoint().port();
    }

    /** Returns the JDBC URL of the client port, for this process. */
    public String jdbcUrl() {
        EngineProvider family = config.engineProvider();
        if (!family.features().contains(Feature.SQL)) {
            throw new UnsupportedOperationException(family.name() + " has no JDBC driver; connect to clientPort()");
        }
        InetAddress bound = address(0).getAddress();
        InetAddress host = bound.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound;
        return "jdbc:" + family.name() + "://"
                + NetUtil.toSocketAddressString(NetUtil.toAddressString(host), clientPort()) + "/"
                + config.access().initialDatabase().orElse(family.defaultDatabase());
    }

    /** Returns a stage that completes with the cause when the node fails permanently and must be closed. */
    public CompletionStage<Throwable> failure() {
        return failure.minimalCompletionStage();
    }

    /**
     * Shuts down gracefully: transfers leadership, lets clients finish, and stops the engine. Blocks for a few seconds,
     * and on a leader without a ready successor for up to {@code HANDOVER_WAIT}. Idempotent.
     */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        joinThread.interrupt();
        try {
            joinThread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Duration patience = failure.isDone() ? Duration.ZERO : config.cluster().handoverWait();
        member.get().ifPresent(joined -> joined.role().close(patience));
        management.backups().stopArchiving();
        member.get().ifPresent(ClusterMember::close);
        closer.close();
        log.info("{} stopped", config.nodeName());
    }
}
