package io.shareddb.node.member;

import io.shareddb.api.admin.check.CheckedEngine;
import io.shareddb.api.admin.check.UncheckedDefinitions;
import io.shareddb.api.peer.HttpPeerClient;
import io.shareddb.cluster.discovery.Discovery;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.membership.MembershipManager;
import io.shareddb.cluster.peer.EngineSummary;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatusSource;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.peer.PeerStatusPoller;
import io.shareddb.cluster.repair.LogReplacement;
import io.shareddb.cluster.repair.Reseed;
import io.shareddb.cluster.role.LeaderAbsence;
import io.shareddb.cluster.role.NodeRole;
import io.shareddb.cluster.role.Role;
import io.shareddb.cluster.role.RoleParts;
import io.shareddb.cluster.role.RoleSettings;
import io.shareddb.cluster.role.RoleStatus;
import io.shareddb.cluster.role.StaleReadPolicy;
import io.shareddb.cluster.role.WitnessRole;
import io.shareddb.cluster.role.loop.SingleThreadRoleExecutor;
import io.shareddb.cluster.storage.ProbedDisk;
import io.shareddb.cluster.storage.Storage;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.mysql.capture.CommitTimings;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.history.LoggedStatements;
import io.shareddb.engine.mysql.managed.MachineBoot;
import io.shareddb.engine.mysql.managed.ManagedEngine;
import io.shareddb.engine.mysql.outcome.CommitOutcomes;
import io.shareddb.engine.role.Clients;
import io.shareddb.engine.role.RoleView;
import io.shareddb.engine.snapshot.CopyForm;
import io.shareddb.engine.snapshot.FileCopies;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.LogCorruptException;
import io.shareddb.log.LogState;
import io.shareddb.log.LogTimings;
import io.shareddb.log.NodeId;
import io.shareddb.log.RemovedException;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.archive.LeadershipListener;
import io.shareddb.log.archive.LogArchive;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.FileIdentity;
import io.shareddb.log.raft.LogSettings;
import io.shareddb.log.raft.RaftReplicatedLog;
import io.shareddb.log.tls.NodeTls;
import io.shareddb.log.transport.NettyLogTransport;
import io.shareddb.log.transport.SharedPort;
import io.shareddb.node.config.NodeConfig;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.lifecycle.Cleanup;
import io.shareddb.proxy.mysql.history.NodeHistory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The components of a node that has joined a cluster: the Raft log, its archive, the engine, the capture and relay that
 * connect log and engine, and the role that controls them. Thread-safe.
 */
public final class ClusterMember implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(ClusterMember.class);

    /** The amount of log that an engine replays in a few seconds. */
    private static final long SENT_LOG_BYTES = 64L << 20;

    private static final int HEARTBEATS_PER_TIMEOUT = 5;

    /** The log deletes whole segments, so the retention size must hold several. */
    private static final int MIN_SEGMENTS = 8;

    /** The retention size in bytes below which segments are smaller and markers more frequent. */
    private static final long SHORT_LOG = 1_000_000_000;

    private static final Duration TRY_TO_LEAVE = Duration.ofSeconds(10);
    private static final Duration TRY_DISK_AGAIN = Duration.ofSeconds(30);
    private static final Duration POLL_PEERS = Duration.ofMillis(500);
    private static final Duration LOOK_AT_STORAGE = Duration.ofSeconds(1);

    private static final Duration WATCH_DISK = Duration.ofMillis(100);

    private final MemberDirectory directory;
    private final ReplicatedLog log;
    private final LogArchive archive;
    private final LoggedStatements statements = new LoggedStatements();
    private final UncheckedDefinitions unchecked;
    private final NodeHistory nodeHistory;
    private final Optional<EngineReplication> side;
    private final PeerStatusPoller poller;
    private final MembershipManager keeper;
    private final ScheduledExecutorService pollThread;
    private final Role role;
    private final NodeStatusSource status;
    private final LogReplacement replacement;
    private long leftNanos = System.nanoTime() - TRY_TO_LEAVE.toNanos(); // Confined to the poll thread.
    private final NodeId own;
    private final boolean beganEmpty;
    private final RetiredLog former;
    private final Consumer<Throwable> failed;
    private final StaleReadPolicy withoutLeader;
    private volatile Set<String> allowedDonors = Set.of(); // Member IDs. An empty set allows all members.
    private volatile boolean logRuns;
    private volatile boolean formerKept = true;
    private final LogRetentionAdapter history;
    private final Storage storage;
    private final ScheduledExecutorService storageThread;
    private final ProbedDisk disk;
    private final FileIdentity logLock;

    /**
     * Assembles the components. Nothing runs until {@link #start} is called.
     *
     * @param engine the engine, which is closed with this member; empty for a witness
     * @param opened receives each component that holds resources; the caller closes it if this constructor fails, and
     *     discards it otherwise
     * @param clients the client sessions that use this engine
     * @param failed receives the cause if the log fails permanently; called on any thread, and must not block
     */
    public ClusterMember(
            NodeConfig config,
            Membership membership,
            Member own,
            LocalNode local,
            StateStore store,
            Discovery discovery,
            HttpPeerClient peers,
            Optional<NodeTls> tls,
            SharedPort port,
            Optional<MySqlProcess> engine,
            Clients clients,
            Consumer<Throwable> failed,
            Cleanup opened)
            throws IOException {
        engine.ifPresent(process -> opened.add("engine", process));
        NodeId id = own.id();
        this.own = id;
        this.beganEmpty = membership.adopted() == null;
        this.failed = failed;
        NodeLayout layout = new NodeLayout(config.dataDirectory());
        logLock = new FileIdentity(layout.log().resolve("lock"));
        directory = new MemberDirectory(membership, own, store);
        NettyLogTransport transport = opened.add("transport", transport(port, membership, id, tls));
        RaftReplicatedLog raft = opened.add("log", openLog(config, layout, membership, id, transport));
        log = raft;
        replacement = new LogReplacement(local, this::peers, peers::remove, this::leaveLeadership, failed::accept);
        former = new RetiredLog(layout);
        Leadership leadership = new Leadership(local, replacement, failed);
        DurableFiles.createDirectories(layout.archive());
        archive = opened.add("archive", new LogArchive(layout.archive(), ManagedEngine.families(), log, leadership));
        archive.addObserver(statements);
        unchecked = new UncheckedDefinitions(store);
        engine.ifPresent(process -> statements.onDefinition(unchecked::add));
        side = engine.map(process ->
                opened.add("engine side", new EngineReplication(config, process, id, log, archive, transport.loop())));
        poller = new PeerStatusPoller(id, directory, discovery, peers, System::nanoTime, this::heard);
        keeper = new MembershipManager(
                own,
                membership,
                log,
                () -> logRuns ? Optional.of(log.state()) : Optional.empty(),
                directory,
                poller::statuses,
                peers,
                new MembershipManager.Settings(
                        config.cluster().size(), config.cluster().replaceAfter(), SENT_LOG_BYTES),
                this::engineKind,
                why -> leadership.onFatal(new RemovedException(id, why)));
        pollThread = ownThread(config.nodeName() + "-peers");
        storageThread = ownThread(config.nodeName() + "-storage");
        Runnable startLog = () -> startLog(raft, local);
        LeaderAbsence absence = new LeaderAbsence(System::nanoTime);
        withoutLeader = new StaleReadPolicy(
                id,
                absence,
                config.access().staleReads()
                        ? Optional.empty()
                        : Optional.of(config.access().leaderWait()),
                keeper::members,
                poller::statuses);
        SingleThreadRoleExecutor thread = opened.add("role thread", new SingleThreadRoleExecutor(config.nodeName()));
        if (side.isEmpty()) {
            WitnessRole witness = new WitnessRole(
                    new WitnessRole.Parts(id, log, startLog, archive, poller::statuses),
                    RoleSettings.defaults(),
                    thread,
                    withoutLeader);
            role = witness;
            status = witness;
        } else {
            RoleParts parts = parts(config, membership, id, side.get(), startLog, peers, store, clients);
            NodeRole full = new NodeRole(parts, RoleSettings.defaults(), thread);
            role = full;
            status = new RoleStatus(full, parts, withoutLeader);
        }
        nodeHistory = new NodeHistory(
                id,
                layout.archive(),
                archive,
                new CommitOutcomes.Leader(this::writableEpoch, this::readBarrier),
                config.access().historyStatements());
        role.addListener(absence);
        leadership.role = role;
        history = new LogRetentionAdapter(config.nodeName(), log, archive, engine);
        disk = opened.add(
                "disk",
                new ProbedDisk(
                        layout.directory(), layout.diskProbe(), config.nodeName() + "-disk", () -> checkFiles(layout)));
        storage = new Storage(
                config.nodeName(),
                disk,
                config.storage(),
                history,
                status::status,
                poller::statuses,
                Clock.systemUTC());
    }

    private RoleParts parts(
            NodeConfig config,
            Membership membership,
            NodeId id,
            EngineReplication with,
            Runnable startLog,
            HttpPeerClient peers,
            StateStore store,
            Clients clients) {
        return new RoleParts(
                id,
                with.engine(),
                log,
                startLog,
                archive,
                with.captures(),
                with.relay()::address,
                new Reseed(this::donors, () -> archive.firstSeq() - 1, peers),
                store,
                poller::statuses,
                clients,
                Optional.ofNullable(membership.adopted()),
                config.cluster().engineSyncs() ? "" : MachineBoot.id());
    }

    /**
     * Detects deleted log or engine files. A process can keep writing to deleted files, but its commits would not
     * survive a restart.
     */
    private void checkFiles(NodeLayout layout) {
        if (logRuns && logLock.isLost()) {
            failed.accept(new IOException(layout.log() + " was deleted or replaced while the node was running"));
        }
        engine().ifPresent(MySqlProcess::killIfDataIsLost);
    }

    private static ScheduledExecutorService ownThread(String name) {
        return Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
    }

    private NettyLogTransport transport(SharedPort port, Membership membership, NodeId id, Optional<NodeTls> tls) {
        return new NettyLogTransport(
                new NettyLogTransport.Settings(
                        membership.clusterId(),
                        id,
                        port.address(),
                        peer -> directory
                                .member(peer)
                                .map(member -> InetSocketAddress.createUnresolved(member.host(), member.apiPort())),
                        tls),
                Optional.of(port));
    }

    /**
     * Starts the log. A corrupt log is replaced, because lost or damaged data does not recover. Any other failure leads
     * to a restart, because the disk may recover.
     */
    private void startLog(RaftReplicatedLog opened, LocalNode local) {
        try {
            if (local.logBegun()) {
                opened.mustExist();
            } else {
                opened.begin();
                local.markLogBegun();
            }
            opened.start(archive);
            logRuns = true;
            nodeHistory.start();
        } catch (LogCorruptException e) {
            replacement.want(String.valueOf(e.getMessage()));
            throw e;
        } catch (IOException e) {
            throw failsSoon(new UncheckedIOException("the Raft log cannot start: " + e.getMessage(), e));
        } catch (RuntimeException e) {
            throw failsSoon(e);
        }
    }

    /**
     * Schedules the node's failure and returns {@code cause}. The node reports the problem for a while, and then its
     * process exits so that it can be restarted.
     */
    private RuntimeException failsSoon(RuntimeException cause) {
        var unused = pollThread.schedule(() -> failed.accept(cause), TRY_DISK_AGAIN.toMillis(), TimeUnit.MILLISECONDS);
        return cause;
    }

    private static RaftReplicatedLog openLog(
            NodeConfig config, NodeLayout layout, Membership membership, NodeId id, NettyLogTransport transport)
            throws IOException {
        DurableFiles.createDirectories(layout.log());
        Duration leaderTimeout = config.cluster().leaderTimeout();
        LogSettings usual = LogSettings.of(membership.clusterId(), id, membership.ids())
                .withTimes(leaderTimeout.dividedBy(HEARTBEATS_PER_TIMEOUT), leaderTimeout);
        LogSettings settings = config.storage().logBytes() >= SHORT_LOG
                ? usual
                : usual.withSegmentBytes((int) Math.min(
                                usual.segmentBytes() / 4, config.storage().logBytes() / MIN_SEGMENTS))
                        .withMarkerEvery(usual.markerEvery() / 10);
        return RaftReplicatedLog.open(settings, layout.log(), transport);
    }

    /** Forwards leadership events from the log to the role. The role is set before the log starts. */
    private static final class Leadership implements LeadershipListener {
        private final LocalNode local;
        private final LogReplacement replacement;
        private final Consumer<Throwable> failed;
        private volatile @Nullable Role role;

        Leadership(LocalNode local, LogReplacement replacement, Consumer<Throwable> failed) {
            this.local = local;
            this.replacement = replacement;
            this.failed = failed;
        }

        private void tell(Consumer<LeadershipListener> what) {
            Role told = role;
            if (told != null) {
                what.accept(told.leadership());
            }
        }

        @Override
        public void onLeader(long term) {
            tell(told -> told.onLeader(term));
        }

        @Override
        public void onNotLeader(long term) {
            tell(told -> told.onNotLeader(term));
        }

        @Override
        public void onLeaderChanged(Optional<NodeId> leader, long term) {
            tell(told -> told.onLeaderChanged(leader, term));
        }

        @Override
        public void onReseedRequired(long firstAvailable) {
            tell(told -> told.onReseedRequired(firstAvailable));
            replacement.want("its Raft log lacks entries that no other node retains, up to " + (firstAvailable - 1));
        }

        @Override
        public void onDamaged(LogCorruptException cause) {
            replacement.want(String.valueOf(cause.getMessage()));
        }

        @Override
        public void onFatal(Throwable cause) {
            tell(told -> told.onFatal(cause));
            if (cause instanceof RemovedException gone) {
                removed(gone.why()); // The node stays up to report its removal.
            } else if (cause instanceof LogCorruptException) {
                replacement.want(String.valueOf(cause.getMessage())); // The node stays up until the log is replaced.
            } else {
                failed.accept(cause);
            }
        }

        private void removed(String why) {
            if (replacement.wanted()) {
                replacement.removed();
            } else {
                local.markRemoved(why);
            }
        }
    }

    /** Starts the engine, the log and the role. Returns immediately. */
    public void start() {
        poller.start(pollThread, POLL_PEERS);
        var unused = pollThread.scheduleWithFixedDelay(
                this::keepMembers, POLL_PEERS.toMillis(), POLL_PEERS.toMillis(), TimeUnit.MILLISECONDS);
        role.start();
        var unusedToo = storageThread.scheduleWithFixedDelay(
                () -> lookAtStorage(storage::look), 0, LOOK_AT_STORAGE.toMillis(), TimeUnit.MILLISECONDS);
        var unusedAsWell = storageThread.scheduleWithFixedDelay(
                () -> lookAtStorage(storage::watch), 0, WATCH_DISK.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void lookAtStorage(Runnable look) {
        try {
            look.run();
        } catch (RuntimeException e) { // The log is closing, or a file is unreadable. The next run may succeed.
            logger.warn("cannot clean up: {}", FailureText.of(e));
        }
    }

    private void keepMembers() {
        try {
            keeper.tick(recordVoters());
            replacement.tick();
            if (storage.yields() || (storage.wasFull() && history.engineIsStuck())) {
                leaveLeadership();
            }
            deleteFormer();
        } catch (RuntimeException | IOException e) {
            logger.warn("cannot update the membership: {}", FailureText.of(e));
        }
    }

    /**
     * Stores the current and future voters on an external engine. Operators that lose their data directories rely on
     * this list to rule out a cluster that runs elsewhere, so a leader promotes only the nodes that its engine lists.
     *
     * @return a predicate for the nodes that this node may promote
     */
    private Predicate<NodeId> recordVoters() {
        if (!logRuns || engine().filter(process -> !process.managed()).isEmpty()) {
            return node -> true;
        }
        LogState state = log.state();
        List<String> ids = Stream.concat(state.members().all().stream(), state.committedMembers().all().stream())
                .filter(id -> directory
                        .member(id)
                        .map(member -> member.kind() == NodeKind.FULL)
                        .orElse(true))
                .map(NodeId::value)
                .distinct()
                .sorted()
                .toList();
        boolean serving = role.view().readable() && state.members().has(own); // A reseed must not be disturbed.
        boolean recorded = serving && engine().orElseThrow().recordVoters(ids);
        return node -> recorded && state.committedMembers().has(node);
    }

    /** Deletes the log that the node used before it rejoined under a new ID, once the node serves again. */
    private void deleteFormer() throws IOException {
        if (formerKept
                && (role.view().readable() || side.isEmpty())
                && archive.committed().epoch() > 0) {
            former.delete();
            formerKept = false;
        }
    }

    /**
     * Transfers the leadership, so that the cluster can continue without this node, for example when its disk is nearly
     * full. Attempts are rate-limited, because there may be no eligible successor. Running client work is aborted,
     * because it may include commits for which the engine is waiting for disk space.
     */
    private void leaveLeadership() {
        long now = System.nanoTime();
        if (role.view().writable() && now - leftNanos > TRY_TO_LEAVE.toNanos()) {
            leftNanos = now;
            role.handOver(Optional.empty(), true)
                    .whenComplete((leader, failure) -> logger.debug("{} leaves leadership: {}", own, failure));
        }
    }

    private void heard(PeerReport report) {
        keeper.heard(report);
    }

    private Optional<EngineKind> engineKind() {
        return Optional.ofNullable(roleStatus().engine()).map(EngineSummary::kind);
    }

    private List<PeerStatus> donors() {
        Set<String> allowed = allowedDonors;
        return poller.statuses().stream()
                .filter(peer ->
                        allowed.isEmpty() || allowed.contains(peer.member().id().value()))
                .toList();
    }

    /** Returns the engine as the self-check uses it, or empty on a witness. */
    public Optional<CheckedEngine> checkedEngine() {
        return side.map(with -> new CheckedEngine(
                with.engine(), archive, with.relay().gate(), donors -> allowedDonors = donors, unchecked));
    }

    public MembershipManager keeper() {
        return keeper;
    }

    public Role role() {
        return role;
    }

    public LogArchive archive() {
        return archive;
    }

    public LoggedStatements statements() {
        return statements;
    }

    public NodeHistory nodeHistory() {
        return nodeHistory;
    }

    private long writableEpoch() {
        RoleView view = role.view();
        return view.writable() ? view.epoch() : 0;
    }

    /** Returns a sequence number that covers every transaction committed anywhere before this call. Leader only. */
    public CompletionStage<Long> readBarrier() {
        return log.readBarrier().thenCompose(archive::whenApplied).thenApply(applied -> archive.committed()
                .seq());
    }

    /** Returns the engine, or empty on a witness. */
    public Optional<MySqlProcess> engine() {
        return side.map(EngineReplication::engine);
    }

    /** Returns the node's status, including its disk. Does not block. */
    public NodeStatus status() {
        NodeStatus now = roleStatus().with(storage.status());
        NodeStatus because = storage.trouble().map(now::because).orElse(now);
        return replacement.status().map(because::because).orElse(because);
    }

    /**
     * Returns the status of the role and the engine, without the disk. This method is cheap enough to call for each
     * read.
     */
    public NodeStatus roleStatus() {
        return status.status();
    }

    /**
     * Returns the reason why this node must currently refuse writes as the leader, or empty if there is none. This
     * method is cheap.
     */
    public Optional<String> writesRefused() {
        return storage.refusal();
    }

    public StaleReadPolicy withoutLeader() {
        return withoutLeader;
    }

    public List<PeerStatus> peers() {
        return poller.statuses();
    }

    public boolean beganEmpty() {
        return beganEmpty;
    }

    public NodeId own() {
        return own;
    }

    /** Returns all members including this node, ordered by ID. */
    public List<Member> members() {
        return directory.members();
    }

    public Optional<Member> member(NodeId id) {
        return directory.member(id);
    }

    public Optional<CommitTimings> captureTimings() {
        return side.flatMap(with -> with.captures().timings());
    }

    public LogTimings logTimings() {
        return log.timings();
    }

    /**
     * Returns a source for a snapshot of the engine, or empty if the engine is not readable or does not support the
     * format. The snapshot is aborted if this node is becoming the leader, because the applier might have to wait for
     * the snapshot.
     */
    public Optional<SnapshotSource> snapshot(CopyForm form) {
        return engine().filter(running -> role.view().readable())
                .flatMap(running -> source(running, form))
                .map(source -> (out, progress) -> source.writeTo(out, done -> {
                    if (takesOver()) {
                        throw new EngineException(own + " cannot provide a copy while it is becoming the leader");
                    }
                    progress.accept(done);
                }));
    }

    private static Optional<SnapshotSource> source(MySqlProcess running, CopyForm form) {
        return switch (form) {
            case ROWS -> Optional.of(running.administer().snapshotSource());
            case FILES -> running.files().map(FileCopies::source);
        };
    }

    /** Returns the engine if it is readable and a snapshot of it would not delay a promotion. */
    public Optional<MySqlProcess> copyableEngine() {
        return engine().filter(running -> role.view().readable() && !takesOver());
    }

    private boolean takesOver() {
        RoleView view = role.view();
        return view.leader().filter(own::equals).isPresent() && !view.writable();
    }

    /** Transfers the leadership, stops the engine, and then closes all other components. */
    @Override
    public void close() {
        role.close();
        poller.close();
        pollThread.shutdownNow();
        storageThread.shutdownNow();
        disk.close();
        history.close();
        nodeHistory.close();
        side.ifPresent(EngineReplication::closeRelay);
        log.close();
        archive.close();
        side.ifPresent(EngineReplication::close);
    }
}
