package io.shareddb.node.member;

import io.shareddb.api.admin.check.CheckedEngine;
import io.shareddb.api.admin.check.PendingDdlChecks;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.membership.MembershipManager;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.peer.PeerStatusPoller;
import io.shareddb.cluster.peer.Redundancy;
import io.shareddb.cluster.policy.BadDiskPolicy;
import io.shareddb.cluster.policy.DonorPolicy;
import io.shareddb.cluster.policy.ForcedSwitchover;
import io.shareddb.cluster.policy.LeaderReturn;
import io.shareddb.cluster.policy.LogEventRouter;
import io.shareddb.cluster.policy.MemberPolicies;
import io.shareddb.cluster.policy.PolicyContext;
import io.shareddb.cluster.policy.SnapshotDonor;
import io.shareddb.cluster.policy.VoterRecorder;
import io.shareddb.cluster.recovery.Candidacy;
import io.shareddb.cluster.recovery.ReplicaPromotion.Candidate;
import io.shareddb.cluster.repair.LogReplacement;
import io.shareddb.cluster.restart.RollingRestart;
import io.shareddb.cluster.role.NodeRole;
import io.shareddb.cluster.role.Role;
import io.shareddb.cluster.role.StaleReadPolicy;
import io.shareddb.cluster.role.StaleReadPolicy.LeaderlessTimer;
import io.shareddb.cluster.role.tuning.FlowControl;
import io.shareddb.cluster.watchdog.Watchdog;
import io.shareddb.engine.CommitTimings;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.history.NodeHistory;
import io.shareddb.engine.history.changes.ChangeDecoder;
import io.shareddb.engine.history.outcome.EpochGeneration;
import io.shareddb.engine.history.outcome.WriteFence;
import io.shareddb.engine.role.RoleView;
import io.shareddb.engine.snapshot.SnapshotFormat;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.engine.spi.AdminCapabilities;
import io.shareddb.engine.spi.EngineReplication;
import io.shareddb.log.LogCorruptException;
import io.shareddb.log.LogState;
import io.shareddb.log.LogTimings;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.RemovedException;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.io.IdleDetector;
import io.shareddb.log.io.RepeatedTask;
import io.shareddb.log.raft.RaftReplicatedLog;
import io.shareddb.log.transport.EngineTunnel;
import io.shareddb.log.transport.MemberTunnels;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.lifecycle.Closer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Assembles and exposes the components of a node that has joined a cluster: the Raft log, its history, the engine, the
 * capture and relay that connect log and engine, and the role that controls them. Decisions belong in
 * {@link MemberPolicies} and its package, where the simulation tests them. Thread-safe.
 */
public final class ClusterMember implements AutoCloseable {
    /** The amount of log that an engine replays in a few seconds. */
    private static final long MAX_REPLAY_BYTES = 64L << 20;

    private static final Duration FAILURE_DELAY = Duration.ofSeconds(30);
    private static final Duration PEER_POLL_INTERVAL = Duration.ofMillis(500);

    private final MemberContext node;
    private final NodeId localId;
    private final MemberDirectory directory;
    private final PeerStatusPoller poller;
    private final MemberNetwork network;
    private final LogReplacement replacement;
    private final MemberLog log;
    private final Optional<EngineReplication> replication;
    private final PendingDdlChecks pendingDdlChecks;
    private final MembershipManager membershipManager;
    private final StaleReadPolicy staleReadPolicy;
    private final DonorPolicy donors;
    private final Role role;
    private final Supplier<NodeStatus> status;
    private final SnapshotDonor snapshots;
    private final Optional<NodeHistory> nodeHistory;
    private final MemberStorage storage;
    private final ForcedSwitchover forcedSwitchover;
    private final MemberPolicies policies;
    private final RollingRestart restart;
    private final Watchdog watchdog;
    private final ScheduledExecutorService pollThread;
    private final ScheduledExecutorService watchdogThread;
    private final FlowControl flowControl = new FlowControl(System::nanoTime);
    private final List<Consumer<PeerReport>> peerListeners = new CopyOnWriteArrayList<>();
    private boolean retiredLogPending = true; // Confined to the poll thread.

    /**
     * Assembles the components. Nothing runs until {@link #start} is called.
     *
     * @param opened receives each component that holds resources; the caller closes {@code opened} if this constructor
     *     fails, and discards it otherwise
     */
    public ClusterMember(MemberContext node, Closer opened) throws IOException {
        node.engine().ifPresent(process -> opened.register("engine", process));
        this.node = node;
        localId = node.id();
        directory = new MemberDirectory(node.membership(), node.self(), node.store());
        poller = newPoller();
        network = new MemberNetwork(node, directory, poller, opened);

        replacement = newLogReplacement();
        LogEventRouter logEvents = new LogEventRouter(node.local(), replacement, this::role, node.onFailure());
        log = new MemberLog(node, directory, network.transport(), logEvents, opened);
        replication = node.engine().map(engine -> replicate(engine, opened));
        pendingDdlChecks = newPendingDdlChecks();
        membershipManager = newMembershipManager(logEvents);

        LeaderlessTimer leaderlessTimer = new LeaderlessTimer(System::nanoTime);
        staleReadPolicy = newStaleReadPolicy(leaderlessTimer);
        donors = new DonorPolicy(poller::statuses, this::engineKind);
        RoleFactory.Created created = new RoleFactory(node, log, this::startLog, this::peers, donors, staleReadPolicy)
                .create(replication, opened);
        role = created.role();
        status = created.status();
        role.addListener(leaderlessTimer);
        MemberPolicies.guardChanges(membershipManager, role);
        snapshots = new SnapshotDonor(localId, role, node.engine());
        nodeHistory = openNodeHistory();
        storage = new MemberStorage(node, log, replication, status, poller::statuses, opened);

        PolicyContext context = newPolicyContext();
        forcedSwitchover = new ForcedSwitchover(context);
        BadDiskPolicy badDisk =
                new BadDiskPolicy(context, storage.disk(), storage.manager()::shouldSwitchOver, forcedSwitchover);
        policies = new MemberPolicies(
                membershipManager, newVoterRecorder(context), replacement, badDisk, newLeaderReturn(context));
        restart = newRollingRestart();
        watchdog = newWatchdog(context, badDisk);
        pollThread = node.newScheduler("peers");
        watchdogThread = node.newScheduler("watchdog");
    }

    private PeerStatusPoller newPoller() {
        return new PeerStatusPoller(
                localId,
                directory,
                node.discovery(),
                node.peers(),
                System::nanoTime,
                node.idleDetector(),
                this::onReport);
    }

    private LogReplacement newLogReplacement() {
        // A copy with a damaged log must not request the removal of its original.
        Supplier<List<PeerStatus>> accepting = () -> peers().stream()
                .filter(peer -> poller.isAcceptedBy(peer.member().id()))
                .toList();
        return new LogReplacement(
                node.local(),
                accepting,
                node.peers()::remove,
                () -> forcedSwitchover.attempt(), // The field is assigned later.
                node.onFailure()::accept);
    }

    private EngineReplication replicate(EngineProcess engine, Closer opened) {
        NodeConfig config = node.config();
        var context = new EngineReplication.Context(
                config.nodeName(),
                localId,
                config.engine(),
                log.raft(),
                log.history(),
                network.transport().loop());
        EngineReplication created =
                opened.register("replication", config.engineProvider().replicate(engine, context));
        engine.physicalReplica()
                .ifPresent(replica ->
                        node.tls().ifPresent(tls -> EngineTunnel.serve(node.port(), tls, replica.tunnelTarget())));
        return created;
    }

    private PendingDdlChecks newPendingDdlChecks() {
        PendingDdlChecks checks = new PendingDdlChecks(node.store());
        capabilities().checksummer().ifPresent(checksummer -> checksummer.addDdlListener(checks::add));
        return checks;
    }

    private MembershipManager newMembershipManager(LogEventRouter logEvents) {
        var cluster = node.config().cluster();
        return new MembershipManager(
                node.self(),
                node.membership(),
                log.raft(),
                log::state,
                directory,
                poller::statuses,
                node.peers(),
                new MembershipManager.Settings(cluster.size(), cluster.replaceAfter(), MAX_REPLAY_BYTES),
                this::engineKind,
                reason -> logEvents.onFatal(new RemovedException(localId, reason)));
    }

    private StaleReadPolicy newStaleReadPolicy(LeaderlessTimer timer) {
        var access = node.config().access();
        Optional<Duration> limit = access.staleReads() ? Optional.empty() : Optional.of(access.leaderWait());
        return new StaleReadPolicy(localId, timer, limit, membershipManager::members, poller::statuses);
    }

    private Optional<NodeHistory> openNodeHistory() throws IOException {
        Optional<ChangeDecoder> decoder = node.config().engineProvider().newChangeDecoder(node.engine());
        if (decoder.isEmpty()) {
            return Optional.empty();
        }
        boolean withStatements = node.config().access().historyStatements();
        return Optional.of(new NodeHistory(node.layout().history(), log.history(), decoder.get(), withStatements));
    }

    private PolicyContext newPolicyContext() {
        return new PolicyContext(
                localId, role, log.raft(), log::isStarted, poller::statuses, node.idleDetector(), System::nanoTime);
    }

    private VoterRecorder newVoterRecorder(PolicyContext context) {
        Optional<EngineProcess> external = node.engine().filter(engine -> !engine.isManaged());
        return new VoterRecorder(context, directory, external.map(engine -> engine::recordVoters));
    }

    private LeaderReturn newLeaderReturn(PolicyContext context) {
        Duration delay = node.config().cluster().leaderReturnDelay();
        Supplier<NodeStatus> own = () -> node.refusesSetting().getAsBoolean()
                ? rankedStatus().withCondition(NodeStatus.Condition.SETTING_REFUSED, "")
                : rankedStatus();
        return new LeaderReturn(context, directory, own, log.raft()::followersInSync, delay);
    }

    private RollingRestart newRollingRestart() {
        return new RollingRestart(new RollingRestart.Dependencies(
                node.self(),
                node.store(),
                role.engineRestart(),
                role::transferLeadership,
                () -> new Redundancy(node.self(), plainStatus(), peers(), membershipManager.members()),
                node.idleDetector()::recordActivity,
                System::nanoTime,
                InstantSource.system()));
    }

    private Watchdog newWatchdog(PolicyContext context, BadDiskPolicy badDisk) {
        return new Watchdog(
                context,
                () -> history().committed().seq(),
                storage.disk(),
                badDisk,
                node.config().cluster().leaderTimeout(),
                node.config().access().leaderWait());
    }

    /** Starts the engine, the log and the role. Returns immediately. */
    public void start() {
        IdleDetector idle = node.idleDetector();
        poller.start(pollThread, PEER_POLL_INTERVAL);
        RepeatedTask.schedule(pollThread, idle, MemberPolicies.INTERVAL, "update the membership", this::poll);
        role.start();
        RepeatedTask.schedule(watchdogThread, idle, Watchdog.INTERVAL, "check this node's progress", watchdog::check);
        storage.start();
    }

    /**
     * Starts the log. A corrupt log is replaced, because a restart cannot repair it. Any other failure restarts the
     * node, because the disk error may be transient.
     */
    private void startLog() {
        try {
            log.start();
            nodeHistory.ifPresent(history -> history.start(node.idleDetector()));
        } catch (LogCorruptException e) {
            replacement.request(String.valueOf(e.getMessage()));
            throw e;
        } catch (IOException e) {
            throw scheduleFailure(new UncheckedIOException("the Raft log cannot start: " + e.getMessage(), e));
        } catch (RuntimeException e) {
            throw scheduleFailure(e);
        }
    }

    /**
     * Schedules the node's failure and returns {@code cause}. The node reports the problem for a while, and then its
     * process exits so that it can be restarted.
     */
    private RuntimeException scheduleFailure(RuntimeException cause) {
        var _ = pollThread.schedule(
                () -> node.onFailure().accept(cause), FAILURE_DELAY.toMillis(), TimeUnit.MILLISECONDS);
        return cause;
    }

    private void poll() throws IOException {
        policies.poll();
        restart.poll();
        deleteRetiredLog();
        network.connectEngines(members());
    }

    /** Deletes the log that the node used before it rejoined under a new ID, once the node serves again. */
    private void deleteRetiredLog() throws IOException {
        if (retiredLogPending
                && (role.view().readable() || replication.isEmpty())
                && history().committed().epoch() > 0) {
            new RetiredLog(node.layout()).delete();
            retiredLogPending = false;
        }
    }

    private void onReport(PeerReport report) {
        flowControl.onPeerStatus(report.member(), report.status(), roleStatus());
        membershipManager.onPeerReport(report);
        if (report.leavesBehind(membership().clusterId(), localId)) {
            log.raft().retire(); // A leader that has not heard of the recovery must lose its quorum.
        }
        peerListeners.forEach(listener -> listener.accept(report));
    }

    /** Registers a listener that receives each peer's report at least every 1.5 s. It must not block. */
    public void addPeerListener(Consumer<PeerReport> listener) {
        peerListeners.add(listener);
    }

    /** Returns the kind of the engine, or empty before its first start. */
    public Optional<EngineKind> engineKind() {
        String variant = role.engineInfo().map(EngineInfo::variant).orElse(null);
        return Optional.ofNullable(roleStatus().engine())
                .map(summary -> summary.kind().withVariant(variant));
    }

    /** Returns the self-check's view of the engine, or empty on a witness or if the family has no self-check. */
    public Optional<CheckedEngine> checkedEngine() {
        if (!(role instanceof NodeRole nodeRole)) {
            return Optional.empty();
        }
        return capabilities()
                .checksummer()
                .map(checksummer -> new CheckedEngine(
                        checksummer, history(), donors::restrictTo, pendingDdlChecks, nodeRole.unconfirmedTables()));
    }

    /** Returns false if this node has an engine whose family has no self-check. */
    public boolean supportsSelfCheck() {
        return replication.isEmpty() || capabilities().checksummer().isPresent();
    }

    /**
     * Describes this replica for a promotion. Blocks while it asks the engine.
     *
     * @throws OperationException if this node is a voter, or is in contact with one
     */
    public CompletionStage<Candidate> candidate() {
        Member self = member(localId).orElseThrow();
        if (!log.isStarted()) {
            throw new OperationException(self.name() + " has not started its Raft log");
        }
        return Candidacy.describe(self, log.raft(), history().committed(), node.replicaSet(), peers());
    }

    public MembershipManager membershipManager() {
        return membershipManager;
    }

    public PeerStatusPoller poller() {
        return poller;
    }

    public MemberTunnels tunnels() {
        return network.tunnels();
    }

    public Role role() {
        return role;
    }

    /** Returns whether the log has started. Before that, its {@link #history} cannot be read. */
    public boolean isLogStarted() {
        return log.isStarted();
    }

    public LogHistory history() {
        return log.history();
    }

    /** Returns the transaction history, or empty if the engine family cannot decode its log. */
    public Optional<NodeHistory> nodeHistory() {
        return nodeHistory;
    }

    private long writableEpoch() {
        RoleView view = role.view();
        return view.writable() ? view.epoch() : 0;
    }

    /** Returns a sequence number that covers every transaction committed anywhere before this call. Leader only. */
    public CompletionStage<Long> readBarrier() {
        boolean leading = log.state().flatMap(LogState::leader).equals(Optional.of(localId));
        OptionalLong leased = leading ? leasedIndex() : OptionalLong.empty();
        return leased.isPresent()
                ? seqAt(leased.getAsLong())
                : log.raft().readBarrier().thenCompose(this::seqAt);
    }

    /** See {@link RaftReplicatedLog#leasedIndex}. */
    public OptionalLong leasedIndex() {
        return log.raft().leasedIndex();
    }

    /** Returns a sequence number that covers the log up to {@code index}, once that entry is committed. */
    public CompletionStage<Long> seqAt(long index) {
        return history()
                .whenApplied(index)
                .thenApply(applied -> history().committed().seq());
    }

    /** Appends a {@linkplain LogHistory#encodeNote note}. The stage fails unless this node accepts writes. */
    public CompletionStage<Position> appendNote(ByteBuffer note) {
        return log.raft().append(writableEpoch(), LogHistory.encodeNote(note));
    }

    /** Returns the current fence. The stage fails unless this node accepts writes and has a quorum. */
    public CompletionStage<WriteFence> writeFence() {
        EpochGeneration generation = EpochGeneration.current(history()); // Writes stop before the next one opens.
        return generation.epoch() > 0 && generation.epoch() == writableEpoch()
                ? readBarrier().thenApply(seq -> new WriteFence(generation, seq))
                : CompletableFuture.failedFuture(new OperationException("this node accepts no writes"));
    }

    /** Returns the engine, or empty on a witness. */
    public Optional<EngineProcess> engine() {
        return node.engine();
    }

    /** Returns the family-specific parts of the admin features. A witness has none. */
    public AdminCapabilities capabilities() {
        return replication.isPresent() ? replication.get() : AdminCapabilities.NONE;
    }

    /** Returns the node's status, including its disk. Does not block. */
    public NodeStatus status() {
        return restart.describe(this::plainStatus);
    }

    public RollingRestart restart() {
        return restart;
    }

    private NodeStatus plainStatus() {
        NodeStatus current = rankedStatus().withDisk(storage.manager().status());
        current = current.withLinks(
                NodeStatus.Links.of(peers(), log.raft().followersInSync(), role::isEngineConnectedTo));
        if (!log.isStarted()) {
            current = current.withCondition(NodeStatus.Condition.NOT_VOTING, "");
        }
        if (storage.disk().isSlow()) {
            current = current.withCondition(NodeStatus.Condition.DISK_SLOW, "");
        }
        String warning =
                current.writable() ? engine().map(EngineProcess::warning).orElse("") : "";
        current = current.withWarning(warning).withWarning(poller.warning());
        NodeStatus withReason =
                storage.manager().problem().map(current::withAddedReason).orElse(current);
        return replacement.status().map(withReason::withAddedReason).orElse(withReason);
    }

    private NodeStatus rankedStatus() {
        return roleStatus().withLeaderPriority(node.config().cluster().leaderPriority());
    }

    /**
     * Returns the status of the role and the engine, without the disk. This method is cheap enough to call for each
     * read.
     */
    public NodeStatus roleStatus() {
        return status.get();
    }

    /**
     * Returns the reason why this node must currently refuse writes as the leader, or empty if there is none. This
     * method is cheap.
     */
    public Optional<String> writeRefusalReason() {
        return storage.manager().writeRefusal();
    }

    public FlowControl flowControl() {
        return flowControl;
    }

    public StaleReadPolicy staleReadPolicy() {
        return staleReadPolicy;
    }

    public List<PeerStatus> peers() {
        return poller.statuses();
    }

    /** Returns whether the cluster was formed without adopting the data of an existing engine. */
    public boolean startedEmpty() {
        return membership().adopted() == null;
    }

    /** Returns the plan with which the cluster formed. */
    public Membership membership() {
        return node.membership();
    }

    public NodeId localId() {
        return localId;
    }

    /** Returns all members including this node, ordered by ID. */
    public List<Member> members() {
        return directory.members();
    }

    public Optional<Member> member(NodeId id) {
        return directory.member(id);
    }

    public Optional<CommitTimings> captureTimings() {
        return replication.flatMap(EngineReplication::timings);
    }

    public LogTimings logTimings() {
        return log.raft().timings();
    }

    /** See {@link SnapshotDonor#snapshot}. */
    public Optional<SnapshotSource> snapshot(SnapshotFormat format) {
        return snapshots.snapshot(format);
    }

    /** See {@link SnapshotDonor#snapshotEngine}. */
    public Optional<EngineProcess> snapshotEngine() {
        return snapshots.snapshotEngine();
    }

    /** Transfers the leadership, stops the engine, and then closes all other components. */
    @Override
    public void close() {
        role.close();
        watchdogThread.shutdownNow();
        poller.close();
        pollThread.shutdownNow();
        storage.close();
        network.close();
        nodeHistory.ifPresent(NodeHistory::close);
        replication.ifPresent(EngineReplication::closeRelay);
        log.close();
        replication.ifPresent(EngineReplication::close);
    }
}
