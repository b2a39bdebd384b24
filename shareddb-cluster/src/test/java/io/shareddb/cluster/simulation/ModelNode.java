package io.shareddb.cluster.simulation;

import io.shareddb.cluster.FakeDiskProbe;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.MemoryStateStore;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.membership.MembershipManager;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationClient.JoinRequest;
import io.shareddb.cluster.peer.OperationClient.JoinResult;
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
import io.shareddb.cluster.policy.VoterRecorder;
import io.shareddb.cluster.repair.LogReplacement;
import io.shareddb.cluster.repair.SnapshotInstaller;
import io.shareddb.cluster.restart.RollingRestart;
import io.shareddb.cluster.role.NodeRole;
import io.shareddb.cluster.role.RoleDependencies;
import io.shareddb.cluster.role.RoleSettings;
import io.shareddb.cluster.role.RoleStatus;
import io.shareddb.cluster.role.StaleReadPolicy;
import io.shareddb.cluster.role.StaleReadPolicy.LeaderlessTimer;
import io.shareddb.cluster.role.ToyFamily;
import io.shareddb.cluster.storage.StorageLimits;
import io.shareddb.cluster.storage.StorageManager;
import io.shareddb.cluster.watchdog.Watchdog;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.role.CaptureSession;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.engine.snapshot.SnapshotFormat;
import io.shareddb.log.LeadershipListener;
import io.shareddb.log.LogSegment;
import io.shareddb.log.LogState;
import io.shareddb.log.NodeId;
import io.shareddb.log.RemovedException;
import io.shareddb.log.history.CommitPoint;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.io.IdleDetector;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.raft.LogSettings;
import io.shareddb.log.raft.RaftReplicatedLog;
import io.shareddb.log.segment.MemoryDisk;
import io.shareddb.log.simulation.SimulatedNetwork;
import io.shareddb.log.simulation.SimulatedTransport;
import io.shareddb.log.simulation.VirtualTime;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One simulated node, which persists across restarts of its operator and engine. It is wired like a real server, from
 * real and simulated components.
 */
final class ModelNode {
    private static final Duration PEER_POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration STORAGE_POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration LEADER_RETURN_DELAY = Duration.ofSeconds(1);
    private static final Duration LEADER_WAIT = Duration.ofSeconds(3);

    /** The time after which a node with a hung log must serve nothing from its engine. */
    private static final Duration FENCE_DEADLINE = LEADER_WAIT.plusSeconds(3);

    private static final Duration HISTORY_POLL_INTERVAL = Duration.ofMillis(20);

    /** The objects that all nodes of a schedule share. */
    record Environment(
            DeterministicScheduler scheduler,
            VirtualTime time,
            SimulatedNetwork network,
            Random random,
            Ledger ledger,
            Path directory,
            Membership initialMembership,
            SimulatedPeers.Directory peers,
            Consumer<String> trace,
            ScheduleConfig config) {}

    /** The parameters that vary between schedules. */
    record ScheduleConfig(
            int segmentBytes,
            int snapshotInterval,
            long logBytes,
            long replayLimit,
            Optional<Duration> replaceAfter,
            ModelEngine.Features engineFeatures) {}

    private final Environment environment;
    private final MemoryStateStore store = new MemoryStateStore();
    private final NodeConditions conditions = new NodeConditions();
    private final ModelEngine engine;
    private Member localMember; // Gets a new id when the node discards its log.
    private MemoryDisk disk;
    private int bootCount = 1;
    private boolean removed;
    private @Nullable OperatorInstance running;

    /** Creates a node. A founder is an initial member; any other node must first join the cluster. */
    ModelNode(Environment environment, Member localMember, boolean founder) {
        this.environment = environment;
        this.localMember = localMember;
        this.disk = new MemoryDisk("disk of " + localMember.id());
        store.write("node", "{\"id\":\"" + localMember.id() + "\"}"); // Forces the id that the simulation has chosen.
        if (founder) {
            LocalNode local = LocalNode.open(store, localMember.name(), environment.random());
            local.acceptPlan(environment.initialMembership());
            local.markFormed(environment.initialMembership());
        }
        SimulatedProcess terminatedProcess = new SimulatedProcess(environment.scheduler(), environment.time());
        terminatedProcess.terminate();
        this.engine = new ModelEngine(
                localMember.name(),
                terminatedProcess,
                environment.random(),
                environment.config().engineFeatures());
    }

    NodeId id() {
        return localMember.id();
    }

    Member member() {
        return localMember;
    }

    MemoryDisk disk() {
        return disk;
    }

    MemoryStateStore store() {
        return store;
    }

    ModelEngine engine() {
        return engine;
    }

    NodeConditions conditions() {
        return conditions;
    }

    ModelProxy proxy() {
        return running().proxy;
    }

    RollingRestart restart() {
        return running().restart;
    }

    DonorPolicy donors() {
        return running().donors;
    }

    /** Returns whether the operator process is running. */
    boolean isUp() {
        return running != null;
    }

    /** Returns whether the node has learned that it is no longer a member. */
    boolean wasRemoved() {
        return removed;
    }

    /** Returns whether the Raft log has failed, which only a restart can repair. */
    boolean hasFailed() {
        OperatorInstance operator = running;
        return operator != null && operator.failed;
    }

    private OperatorInstance running() {
        OperatorInstance operator = running;
        if (operator == null) {
            throw new IllegalStateException(localMember.id() + " is down");
        }
        return operator;
    }

    NodeRole role() {
        return running().role;
    }

    Optional<LogState> log() {
        OperatorInstance operator = running;
        return operator == null || !operator.logStarted ? Optional.empty() : Optional.of(operator.log.state());
    }

    MembershipManager membership() {
        return running().membership;
    }

    NodeState state() {
        OperatorInstance operator = running;
        return operator == null || !operator.hasJoined()
                ? NodeState.STOPPED
                : operator.role.view().state();
    }

    /** Returns whether the node is a follower or a writable leader, and is not stopping. */
    boolean isServing() {
        OperatorInstance operator = running;
        if (operator == null || !operator.hasJoined() || operator.stopping) {
            return false;
        }
        RoleView view = operator.role.view();
        return view.state() == NodeState.FOLLOWING || (view.state() == NodeState.LEADING && view.writable());
    }

    boolean write(List<String> keys) {
        OperatorInstance operator = running;
        return operator != null && operator.proxy.write(keys);
    }

    /** Runs {@code task} in the operator process, if that is running. */
    void run(Runnable task) {
        OperatorInstance operator = running;
        if (operator != null) {
            operator.process.run(task);
        }
    }

    PeerReport report() {
        OperatorInstance operator = running();
        return new PeerReport(
                environment.initialMembership().clusterName(),
                3,
                localMember,
                operator.hasJoined() ? environment.initialMembership() : null,
                operator.hasJoined(),
                null,
                null,
                operator.restart.describe(operator::fullStatus),
                operator.membership.members().orElse(null),
                operator.directory.members(),
                null,
                null,
                null,
                null);
    }

    CompletionStage<Boolean> confirmApplied(String position) {
        return running().role.confirmApplied(position);
    }

    /** Handles a join request. If another node leads, the request is forwarded to it, at most once. */
    CompletionStage<JoinResult> join(JoinRequest request) {
        OperatorInstance operator = running();
        Optional<Member> leader = operator.role
                .view()
                .leader()
                .filter(node -> !node.equals(localMember.id()))
                .flatMap(operator.directory::member);
        return request.forwarded() || leader.isEmpty()
                ? operator.membership.join(request)
                : operator.peers.join(leader.get().clusterAddress(), request.asForwarded());
    }

    CompletionStage<Member> onAnnounced(Member member) {
        return running().poller.onAnnouncement(member);
    }

    /** Starts a new operator process. */
    void start() {
        if (running != null) {
            throw new IllegalStateException(localMember.id() + " is already running");
        }
        LocalNode local = LocalNode.open(store, localMember.name(), environment.random());
        if (local.isRejoining()) { // The log of an earlier attempt to rejoin is discarded too.
            localMember = new Member(
                    local.id(),
                    localMember.name(),
                    localMember.host(),
                    localMember.clientPort(),
                    localMember.clusterPort(),
                    localMember.adminPort(),
                    NodeKind.FULL);
            disk = new MemoryDisk("disk of " + localMember.id());
        }
        environment.trace().accept(localMember.id() + " starts");
        OperatorInstance started = new OperatorInstance(local);
        running = started;
        if (started.hasJoined()) {
            started.begin();
        } else {
            started.requestJoin();
        }
    }

    /** Kills the operator process. The engine keeps running. */
    void killOperator() {
        OperatorInstance operator = running;
        if (operator != null) {
            environment.trace().accept(localMember.id() + ": the operator is killed");
            running = null;
            operator.terminate();
            disk.kill();
        }
    }

    /** Blocks the log thread, as a sync that hangs does, and checks that the node fences itself in time. */
    void hangLog(Duration duration) {
        OperatorInstance operator = running;
        if (operator == null || !operator.logStarted) {
            return;
        }
        environment.trace().accept(localMember.id() + ": the log hangs for " + duration);
        operator.transport.pause(duration);
        if (duration.compareTo(FENCE_DEADLINE) > 0) {
            operator.process.schedule(FENCE_DEADLINE, () -> checkFenced(operator));
        }
    }

    private void checkFenced(OperatorInstance operator) {
        RoleView view = operator.role.view();
        boolean logEnded = operator.failed || removed || operator.replacement.isRequested();
        // A leader that has not been replaced may wait longer.
        boolean current =
                view.writable() && operator.poller.statuses().stream().noneMatch(PeerStatus::isWritableLeader);
        environment
                .ledger()
                .check(
                        logEnded || current || !(view.writable() || view.readable()),
                        () -> localMember.id() + " serves although its log hangs: " + view);
    }

    /** Blocks the engine and the probe of the disk, while the log keeps running on another disk. */
    void hangEngineDisk(Duration duration) {
        OperatorInstance operator = running;
        if (operator == null) {
            return;
        }
        environment.trace().accept(localMember.id() + ": the engine's disk hangs for " + duration);
        operator.diskProbe.hung = true;
        engine.hang();
        environment.time().after(duration.toNanos(), () -> {
            operator.diskProbe.hung = false;
            engine.resume();
        });
    }

    /** Simulates a power loss of the machine. */
    void losePower(MemoryDisk.Tearing tearing) {
        environment.trace().accept(localMember.id() + ": the machine loses power");
        OperatorInstance operator = running;
        running = null;
        if (operator != null) {
            operator.terminate();
        }
        disk.crash(environment.random(), tearing);
        engine.losePower();
        bootCount++;
    }

    /** Stops the node gracefully and then terminates the operator process. */
    void stop() {
        OperatorInstance operator = running;
        if (operator != null && operator.hasJoined()) {
            environment.trace().accept(localMember.id() + " is stopped");
            operator.stopping = true;
            var _ = operator.role.stop(Duration.ofSeconds(10)).thenRun(() -> {
                if (running == operator) {
                    killOperator();
                }
            });
        }
    }

    /** Reads the node's entire retained history and checks it against the ledger. */
    void checkHistory() {
        OperatorInstance operator = running();
        CommitPoint end = operator.history.committed();
        long first = operator.history.firstSeq();
        if (first > end.seq()) {
            return;
        }
        try (TransactionCursor cursor = operator.history.read(first)) {
            for (long seq = first; seq <= end.seq(); seq++) {
                TransactionRecord record = cursor.next(Duration.ZERO);
                long expected = seq;
                environment
                        .ledger()
                        .check(
                                record != null && record.seq() == expected,
                                () -> localMember.id() + " cannot read seq " + expected + " of " + end.seq());
                if (record != null) {
                    operator.recordInLedger(record);
                }
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException("unexpected interrupt", e);
        }
    }

    String describe() {
        OperatorInstance operator = running;
        return localMember.id() + " "
                + (operator == null
                        ? "down"
                        : operator.hasJoined()
                                ? operator.role.view() + " " + log().orElse(null) + " "
                                        + operator.replacement.status().orElse("")
                                : "joins")
                + " engine at " + engine.disk().position() + "/" + engine.disk().lastLogged();
    }

    /** The components of one operator process. */
    private final class OperatorInstance implements LeadershipListener {
        private final LocalNode local;
        private final SimulatedProcess process = new SimulatedProcess(environment.scheduler(), environment.time());
        private final SimulatedTransport transport =
                new SimulatedTransport(localMember.id(), environment.network(), environment.time(), process::run);
        private final SimulatedPeers peers =
                new SimulatedPeers(localMember.id(), process, environment.network(), environment.peers());
        private final RaftReplicatedLog log;
        private final LogHistory history;
        private final MemberDirectory directory;
        private final PeerStatusPoller poller;
        private final MembershipManager membership;
        private final LogReplacement replacement;
        private final ModelProxy proxy;
        private final NodeRole role;
        private final RoleStatus status;
        private final StorageManager storage;
        private final FakeDiskProbe diskProbe = new FakeDiskProbe();
        private final LogEventRouter logEvents;
        private final DonorPolicy donors;
        private final ForcedSwitchover forcedSwitchover;
        private final MemberPolicies policies;
        private final RollingRestart restart;
        private final Watchdog watchdog;
        private boolean logStarted;
        private boolean failed;
        private boolean stopping;
        private @Nullable TransactionCursor historyCursor;

        OperatorInstance(LocalNode local) {
            this.local = local;
            Membership formation = environment.initialMembership();
            ScheduleConfig config = environment.config();
            LogSettings settings = LogSettings.of(formation.clusterId(), localMember.id(), formation.ids())
                    .withSegmentBytes(config.segmentBytes())
                    .withSnapshotEvery(config.snapshotInterval());
            log = new RaftReplicatedLog(settings, disk, transport, Runnable::run, environment.random());
            history = new LogHistory(
                    environment.directory().resolve(localMember.id().value()), List.of(new ToyFamily()), log, this);
            IdleDetector idleDetector = new IdleDetector(environment.time()::nanos);
            history.addObserver((seq, events) -> idleDetector.recordActivity());
            directory = new MemberDirectory(formation, localMember, store);
            poller = new PeerStatusPoller(
                    localMember.id(),
                    directory,
                    Set::of,
                    peers,
                    environment.time()::nanos,
                    idleDetector,
                    this::onReport);
            membership = new MembershipManager(
                    localMember,
                    formation,
                    log,
                    () -> logStarted ? Optional.of(log.state()) : Optional.empty(),
                    directory,
                    poller::statuses,
                    peers,
                    new MembershipManager.Settings(
                            formation.members().size(), config.replaceAfter(), config.logBytes() / 2),
                    Optional::empty,
                    reason -> onFatal(new RemovedException(localMember.id(), reason)));
            replacement = new LogReplacement(
                    local, poller::statuses, peers::remove, this::forceSwitchover, replaced -> restartWithNewId());
            logEvents = new LogEventRouter(local, replacement, this::currentRole, this::onLogFailure);
            donors = new DonorPolicy(poller::statuses, Optional::empty);
            proxy = new ModelProxy(
                    localMember.id(), engine, history, environment.ledger(), process, environment.random());
            RoleDependencies dependencies = new RoleDependencies(
                    localMember.id(),
                    engine,
                    log,
                    this::startLog,
                    history,
                    this::connectCapture,
                    () -> new RelayAddress("127.0.0.1", 3399, new Credentials("relay", "secret")),
                    new SnapshotInstaller(donors::donors, () -> history.firstSeq() - 1, this::openSnapshot),
                    store,
                    poller::statuses,
                    peers::confirmApplied,
                    proxy,
                    idleDetector,
                    Optional.empty(),
                    "boot-" + bootCount);
            role = new NodeRole(
                    dependencies,
                    settings(config.replayLimit()),
                    new SimulatedRoleExecutor(process, environment.time(), environment.random()));
            LeaderlessTimer leaderlessTimer = new LeaderlessTimer(environment.time()::nanos);
            role.addListener(leaderlessTimer);
            status = new RoleStatus(
                    role,
                    dependencies,
                    new StaleReadPolicy(
                            localMember.id(),
                            leaderlessTimer,
                            Optional.empty(),
                            membership::members,
                            poller::statuses));
            storage = new StorageManager(
                    localMember.name(),
                    conditions,
                    new StorageLimits(config.logBytes(), Duration.ofDays(10_000), 1, 1),
                    new RetainedHistory(log, history),
                    status::status,
                    poller::statuses,
                    environment.directory().resolve(localMember.id().value() + ".ages"),
                    environment.time()::nanos);
            PolicyContext context = new PolicyContext(
                    localMember.id(),
                    role,
                    log,
                    () -> logStarted,
                    poller::statuses,
                    idleDetector,
                    environment.time()::nanos);
            forcedSwitchover = new ForcedSwitchover(context);
            BadDiskPolicy badDisk = new BadDiskPolicy(context, diskProbe, storage::shouldSwitchOver, forcedSwitchover);
            MemberPolicies.guardChanges(membership, role);
            policies = new MemberPolicies(
                    membership,
                    new VoterRecorder(context, directory, conditions.voterRecord()),
                    replacement,
                    badDisk,
                    new LeaderReturn(
                            context, directory, this::rankedStatus, log::followersInSync, LEADER_RETURN_DELAY));
            restart = new RollingRestart(new RollingRestart.Dependencies(
                    localMember,
                    store,
                    role.engineRestart(),
                    role::transferLeadership,
                    () -> new Redundancy(localMember, fullStatus(), poller.statuses(), membership.members()),
                    idleDetector::recordActivity,
                    environment.time()::nanos,
                    () -> Instant.EPOCH.plusNanos(environment.time().nanos())));
            watchdog = new Watchdog(
                    context,
                    () -> history.committed().seq(),
                    diskProbe,
                    badDisk,
                    settings.leaderTimeout(),
                    LEADER_WAIT);
        }

        private NodeStatus rankedStatus() {
            NodeStatus ranked = status.status().withLeaderPriority(conditions.leaderPriority);
            return conditions.refusesSetting ? ranked.withCondition(NodeStatus.Condition.SETTING_REFUSED, "") : ranked;
        }

        private NodeStatus fullStatus() {
            return rankedStatus()
                    .withDisk(storage.status())
                    .withLinks(NodeStatus.Links.of(poller.statuses(), log.followersInSync(), _ -> true));
        }

        private NodeRole currentRole() {
            return role;
        }

        private RoleSettings settings(long replayLimit) {
            RoleSettings defaults = RoleSettings.defaults();
            return new RoleSettings(
                    defaults.pollInterval(),
                    defaults.catchUpTimeout(),
                    defaults.openTimeout(),
                    defaults.fenceTimeout(),
                    defaults.drainTimeout(),
                    defaults.transferTimeout(),
                    defaults.stopTimeout(),
                    defaults.killTimeout(),
                    defaults.failoverTimeout(),
                    defaults.firstBackOff(),
                    defaults.maxBackOff(),
                    defaults.failureThreshold(),
                    replayLimit,
                    defaults.readConflictWait(),
                    defaults.switchoverWait());
        }

        boolean hasJoined() {
            return local.formedCluster().isPresent();
        }

        private void forceSwitchover() {
            forcedSwitchover.attempt();
        }

        /** Restarts the operator process under a new node id. */
        private void restartWithNewId() {
            environment
                    .trace()
                    .accept(localMember.id()
                            + " restarts with a new id: no node retains the entries that its log lacks");
            environment.time().after(0, () -> {
                if (running == this) {
                    killOperator();
                    start();
                }
            });
        }

        private void startLog() {
            try {
                if (local.hasCreatedLog()) {
                    log.requireExisting();
                } else {
                    log.createIfAbsent();
                    local.markLogCreated();
                }
                log.start(history);
                logStarted = true;
            } catch (IOException e) {
                onLogFailure(e);
                throw new UncheckedIOException(e);
            } catch (RuntimeException e) {
                onLogFailure(e);
                throw e;
            }
        }

        private void onLogFailure(Throwable cause) {
            failed = true;
            environment.ledger().check(isInjectedFault(cause), () -> localMember.id() + " failed: " + cause);
        }

        void begin() {
            ModelRelay relay = new ModelRelay(engine, history, process, environment.random());
            engine.attachOperator(process, relay::serve);
            proxy.attach(role);
            role.addListener(view -> environment.trace().accept(localMember.id() + " " + view));
            role.start();
            process.schedule(Duration.ZERO, poller::poll);
            process.scheduleRepeatedly(Watchdog.INTERVAL, watchdog::check);
            process.scheduleRepeatedly(PEER_POLL_INTERVAL, () -> {
                poller.poll();
                policies.poll();
                restart.poll();
            });
            process.scheduleRepeatedly(HISTORY_POLL_INTERVAL, this::pollHistory);
            process.scheduleRepeatedly(STORAGE_POLL_INTERVAL, () -> {
                engine.tick();
                diskProbe.failure = conditions.diskFailure;
                if (logStarted) {
                    storage.poll();
                }
            });
        }

        void terminate() {
            proxy.terminate();
            process.terminate();
            transport.kill();
            history.close();
        }

        /** Reports new transactions in the history to the ledger. */
        private void pollHistory() {
            if (!logStarted || history.committed().seq() == 0) {
                return;
            }
            try {
                TransactionCursor cursor = historyCursor;
                if (cursor == null) {
                    long nextSeq = environment.ledger().lastSeq() + 1;
                    if (history.firstSeq() > nextSeq) {
                        return; // This node has joined after transactions that no older node has polled yet.
                    }
                    cursor = history.read(nextSeq);
                    historyCursor = cursor;
                }
                for (TransactionRecord record = cursor.next(Duration.ZERO);
                        record != null;
                        record = cursor.next(Duration.ZERO)) {
                    recordInLedger(record);
                }
            } catch (IllegalStateException e) { // The log starts inside an unfinished transaction.
                historyCursor = null;
            } catch (InterruptedException e) {
                throw new IllegalStateException("unexpected interrupt", e);
            }
        }

        /** Sends join requests until a member accepts this node. */
        void requestJoin() {
            for (Member member : directory.others(localMember.id())) {
                if (member.clusterAddress().equals(localMember.clusterAddress())) {
                    continue; // This member is the node itself, under its former id.
                }
                boolean empty = !local.isRejoining();
                var _ = peers.join(member.clusterAddress(), new JoinRequest("simulation", localMember, empty, false))
                        .thenAccept(this::onJoined);
            }
            process.schedule(Duration.ofMillis(700), () -> {
                if (!hasJoined()) {
                    requestJoin();
                }
            });
        }

        private void onJoined(JoinResult result) {
            if (hasJoined()) {
                return;
            }
            environment.trace().accept(localMember.id() + " has joined");
            JoinResult.Start start = result.start();
            if (start != null) {
                try {
                    RaftReplicatedLog.reset(
                            disk,
                            start.toLogStart().position(),
                            start.toLogStart().members(),
                            start.toLogStart().payload());
                } catch (IOException e) {
                    throw new IllegalStateException("cannot initialize the log of " + localMember.id(), e);
                }
            }
            MemberDirectory.save(store, result.members());
            local.markJoined(result.formation());
            process.schedule(
                    Duration.ZERO,
                    () -> { // Restart with the state that is now on disk.
                        if (running == this) {
                            terminate();
                            running = null;
                            start();
                        }
                    });
        }

        private CaptureSession connectCapture(long epoch, Consumer<Throwable> onLost) {
            CommitPoint committed = history.committed();
            EnginePosition base = committed.epoch() == 0 ? engine.state().applied() : committed.position();
            ModelCapture capture = new ModelCapture(
                    engine, log, history, process, environment.random(), localMember.id(), epoch, base, onLost);
            capture.connect();
            return capture;
        }

        private InputStream openSnapshot(Member donor, SnapshotFormat format) throws IOException {
            ModelNode peer = environment.peers().nodeAt(donor.clusterAddress());
            process.sleep(Duration.ofMillis(1 + environment.random().nextInt(50)));
            if (peer == null
                    || isPartitionedFrom(peer)
                    || !peer.isUp()
                    || !peer.role().view().readable()) {
                throw new IOException("no copy from " + donor.name());
            }
            if (format == SnapshotFormat.FILES && peer.engine.runningApplierGeneration() == 0) {
                throw new IOException("the engine of " + donor.name() + " is not following");
            }
            OperatorInstance donorOperator = peer.running();
            environment.trace().accept(localMember.id() + " gets a copy from " + peer.id());
            return new SimulatedSnapshotStream(
                    peer.engine.takeSnapshot(),
                    process,
                    () -> !isPartitionedFrom(peer)
                            && !donorOperator.process.isTerminated()
                            && peer.engine.isResponsive(),
                    environment.random());
        }

        private boolean isPartitionedFrom(ModelNode peer) {
            return environment.network().isCut(localMember.id(), peer.id())
                    || environment.network().isCut(peer.id(), localMember.id());
        }

        private void recordInLedger(TransactionRecord record) {
            environment
                    .ledger()
                    .recordCommitted(localMember.id(), record.seq(), record.epoch(), ModelRelay.read(record));
        }

        private void onReport(PeerReport report) {
            membership.onPeerReport(report);
        }

        @Override
        public void onLeader(long term) {
            environment.ledger().recordLeader(term, localMember.id());
            logEvents.onLeader(term);
        }

        @Override
        public void onNotLeader(long term) {
            logEvents.onNotLeader(term);
        }

        @Override
        public void onLeaderChanged(Optional<NodeId> leader, long term) {
            leader.ifPresent(node -> environment.ledger().recordLeader(term, node));
            logEvents.onLeaderChanged(leader, term);
        }

        @Override
        public void onReseedRequired(long firstAvailable) {
            logEvents.onReseedRequired(firstAvailable);
        }

        @Override
        public void onFatal(Throwable cause) {
            environment.trace().accept(localMember.id() + ": " + cause);
            removed |= cause instanceof RemovedException && !replacement.isRequested();
            logEvents.onFatal(cause);
        }
    }

    static boolean isInjectedFault(@Nullable Throwable cause) {
        for (Throwable current = cause; current != null; current = current.getCause()) {
            if (current instanceof MemoryDisk.Fault) {
                return true;
            }
        }
        return false;
    }

    /** Exposes the log and the history to {@link StorageManager} for retention. */
    private record RetainedHistory(RaftReplicatedLog log, LogHistory history) implements StorageManager.History {
        @Override
        public List<LogSegment> segments() {
            return log.segments();
        }

        @Override
        public void release(long seq, long lastIndex) {
            history.compact(seq, lastIndex);
        }

        @Override
        public void trimEngine() {}
    }
}
