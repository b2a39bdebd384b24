package io.shareddb.cluster.simulation;

import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.MemoryStateStore;
import io.shareddb.cluster.membership.MembershipManager;
import io.shareddb.cluster.peer.JoinRequest;
import io.shareddb.cluster.peer.JoinResult;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.peer.PeerStatusPoller;
import io.shareddb.cluster.repair.LogReplacement;
import io.shareddb.cluster.repair.Reseed;
import io.shareddb.cluster.role.CaptureSession;
import io.shareddb.cluster.role.LeaderAbsence;
import io.shareddb.cluster.role.NodeRole;
import io.shareddb.cluster.role.RoleParts;
import io.shareddb.cluster.role.RoleSettings;
import io.shareddb.cluster.role.RoleStatus;
import io.shareddb.cluster.role.StaleReadPolicy;
import io.shareddb.cluster.role.ToyFamily;
import io.shareddb.cluster.storage.NodeDisk;
import io.shareddb.cluster.storage.Storage;
import io.shareddb.cluster.storage.StorageLimits;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.engine.snapshot.CopyForm;
import io.shareddb.log.LogSegment;
import io.shareddb.log.LogState;
import io.shareddb.log.NodeId;
import io.shareddb.log.RemovedException;
import io.shareddb.log.archive.Committed;
import io.shareddb.log.archive.LeadershipListener;
import io.shareddb.log.archive.LogArchive;
import io.shareddb.log.archive.TransactionCursor;
import io.shareddb.log.archive.TransactionRecord;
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
    private static final Duration POLL_PEERS = Duration.ofMillis(500);
    private static final Duration LOOK_AT_STORAGE = Duration.ofMillis(250);
    private static final Duration OBSERVE = Duration.ofMillis(20);

    /** The objects that all nodes of a schedule share. */
    record World(
            Stage stage,
            VirtualTime time,
            SimulatedNetwork network,
            Random random,
            Ledger ledger,
            Path directory,
            Membership formation,
            SimulatedPeers.Directory peers,
            Consumer<String> trace,
            Shape shape) {}

    /** The parameters that vary between schedules. */
    record Shape(
            int segmentBytes,
            int markerEvery,
            long logBytes,
            long replayLimit,
            Optional<Duration> replaceAfter,
            ModelEngine.Kind engines) {}

    private final World world;
    private final MemoryStateStore store = new MemoryStateStore();
    private final ModelEngine engine;
    private Member own; // Gets a new id when the node discards its log.
    private MemoryDisk disk;
    private int boots = 1;
    private boolean removed;
    private @Nullable Running running;

    /** Creates a node. A founder is an initial member; any other node must first join the cluster. */
    ModelNode(World world, Member own, boolean founder) {
        this.world = world;
        this.own = own;
        this.disk = new MemoryDisk("disk of " + own.id());
        store.write("node", "{\"id\":\"" + own.id() + "\"}"); // Forces the id that the simulation has chosen.
        if (founder) {
            LocalNode local = LocalNode.open(store, own.name(), world.random());
            local.agree(world.formation());
            local.markFormed(world.formation());
        }
        Life none = new Life(world.stage(), world.time());
        none.end();
        this.engine =
                new ModelEngine(own.name(), none, world.random(), world.shape().engines());
    }

    NodeId id() {
        return own.id();
    }

    Member member() {
        return own;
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
        Running now = running;
        return now != null && now.failed;
    }

    private Running running() {
        Running now = running;
        if (now == null) {
            throw new IllegalStateException(own.id() + " is down");
        }
        return now;
    }

    NodeRole role() {
        return running().role;
    }

    Optional<LogState> log() {
        Running now = running;
        return now == null || !now.logRuns ? Optional.empty() : Optional.of(now.log.state());
    }

    MembershipManager keeper() {
        return running().keeper;
    }

    NodeState state() {
        Running now = running;
        return now == null || !now.joined()
                ? NodeState.STOPPED
                : now.role.view().state();
    }

    /** Returns whether the node is a follower or a writable leader, and is not stopping. */
    boolean serves() {
        Running now = running;
        if (now == null || !now.joined() || now.stopping) {
            return false;
        }
        RoleView view = now.role.view();
        return view.state() == NodeState.FOLLOWING || (view.state() == NodeState.LEADING && view.writable());
    }

    boolean write(List<String> keys) {
        Running now = running;
        return now != null && now.proxy.write(keys);
    }

    /** Runs {@code task} in the operator process, if that is running. */
    void run(Runnable task) {
        Running now = running;
        if (now != null) {
            now.life.run(task);
        }
    }

    PeerReport report() {
        Running now = running();
        return new PeerReport(
                world.formation().clusterName(),
                3,
                own,
                now.joined() ? world.formation() : null,
                now.joined(),
                null,
                null,
                now.status.status(),
                now.keeper.members().orElse(null),
                now.directory.members(),
                null);
    }

    /** Handles a join request. If another node leads, the request is forwarded to it, at most once. */
    CompletionStage<JoinResult> join(JoinRequest request) {
        Running now = running();
        Optional<Member> leader =
                now.role.view().leader().filter(node -> !node.equals(own.id())).flatMap(now.directory::member);
        return request.forwarded() || leader.isEmpty()
                ? now.keeper.join(request)
                : now.peers.join(leader.get().api(), request.passedOn());
    }

    void announced(Member member) {
        running().keeper.announced(member);
    }

    /** Starts a new operator process. */
    void start() {
        if (running != null) {
            throw new IllegalStateException(own.id() + " runs");
        }
        LocalNode local = LocalNode.open(store, own.name(), world.random());
        if (local.returning()) { // The log of an earlier attempt to rejoin is discarded too.
            own = new Member(local.id(), own.name(), own.host(), own.mysqlPort(), own.apiPort(), own.uiPort());
            disk = new MemoryDisk("disk of " + own.id());
        }
        world.trace().accept(own.id() + " starts");
        Running started = new Running(local);
        running = started;
        if (started.joined()) {
            started.begin();
        } else {
            started.askToBeTakenIn();
        }
    }

    /** Kills the operator process. The engine keeps running. */
    void killOperator() {
        Running now = running;
        if (now != null) {
            world.trace().accept(own.id() + ": the operator ends");
            running = null;
            now.end();
            disk.kill();
        }
    }

    /** Simulates a power loss of the machine. */
    void losePower(MemoryDisk.Tearing tearing) {
        world.trace().accept(own.id() + ": the power is lost");
        Running now = running;
        running = null;
        if (now != null) {
            now.end();
        }
        disk.crash(world.random(), tearing);
        engine.losePower();
        boots++;
    }

    /** Stops the node gracefully and then terminates the operator process. */
    void stop() {
        Running now = running;
        if (now != null && now.joined()) {
            world.trace().accept(own.id() + " is stopped");
            now.stopping = true;
            var unused = now.role.stop().thenRun(() -> {
                if (running == now) {
                    killOperator();
                }
            });
        }
    }

    /** Reads the node's entire retained history and checks it against the ledger. */
    void checkArchive() {
        Running now = running();
        Committed end = now.archive.committed();
        long first = now.archive.firstSeq();
        if (first > end.seq()) {
            return;
        }
        try (TransactionCursor cursor = now.archive.read(first)) {
            for (long seq = first; seq <= end.seq(); seq++) {
                TransactionRecord record = cursor.next(Duration.ZERO);
                long expected = seq;
                world.ledger()
                        .check(
                                record != null && record.seq() == expected,
                                () -> own.id() + " cannot read seq " + expected + " of " + end.seq());
                if (record != null) {
                    now.seen(record);
                }
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException("nobody interrupts", e);
        }
    }

    String describe() {
        Running now = running;
        return own.id() + " "
                + (now == null
                        ? "down"
                        : now.joined()
                                ? now.role.view() + " " + log().orElse(null) + " "
                                        + now.replacement.status().orElse("")
                                : "joins")
                + " engine at " + engine.disk().position() + "/" + engine.disk().lastLogged();
    }

    /** The components of one operator process. */
    private final class Running implements LeadershipListener {
        private final LocalNode local;
        private final Life life = new Life(world.stage(), world.time());
        private final SimulatedTransport transport =
                new SimulatedTransport(own.id(), world.network(), world.time(), life::run);
        private final SimulatedPeers peers = new SimulatedPeers(own.id(), life, world.network(), world.peers());
        private final RaftReplicatedLog log;
        private final LogArchive archive;
        private final MemberDirectory directory;
        private final PeerStatusPoller poller;
        private final MembershipManager keeper;
        private final LogReplacement replacement;
        private final ModelProxy proxy;
        private final NodeRole role;
        private final RoleStatus status;
        private final Storage storage;
        private boolean logRuns;
        private boolean failed;
        private boolean stopping;
        private @Nullable TransactionCursor observed;

        Running(LocalNode local) {
            this.local = local;
            Membership formation = world.formation();
            Shape shape = world.shape();
            LogSettings settings = LogSettings.of(formation.clusterId(), own.id(), formation.ids())
                    .withSegmentBytes(shape.segmentBytes())
                    .withMarkerEvery(shape.markerEvery());
            log = new RaftReplicatedLog(settings, disk, transport, Runnable::run, world.random());
            archive = new LogArchive(world.directory().resolve(own.id().value()), List.of(new ToyFamily()), log, this);
            directory = new MemberDirectory(formation, own, store);
            poller = new PeerStatusPoller(own.id(), directory, Set::of, peers, world.time()::nanos, this::heard);
            keeper = new MembershipManager(
                    own,
                    formation,
                    log,
                    () -> logRuns ? Optional.of(log.state()) : Optional.empty(),
                    directory,
                    poller::statuses,
                    peers,
                    new MembershipManager.Settings(
                            formation.members().size(), shape.replaceAfter(), shape.logBytes() / 2),
                    Optional::empty,
                    why -> onFatal(new RemovedException(own.id(), why)));
            replacement = new LogReplacement(
                    local, poller::statuses, peers::remove, this::leaveLeadership, why -> beginAnew());
            proxy = new ModelProxy(own.id(), engine, archive, world.ledger(), life, world.random());
            RoleParts parts = new RoleParts(
                    own.id(),
                    engine,
                    log,
                    this::startLog,
                    archive,
                    this::connect,
                    () -> new RelayAddress("127.0.0.1", 3399, new Credentials("relay", "secret")),
                    new Reseed(poller::statuses, () -> archive.firstSeq() - 1, this::copy),
                    store,
                    poller::statuses,
                    proxy,
                    Optional.empty(),
                    "boot-" + boots);
            role = new NodeRole(
                    parts, settings(shape.replayLimit()), new SimulatedRoleThread(life, world.time(), world.random()));
            LeaderAbsence absence = new LeaderAbsence(world.time()::nanos);
            role.addListener(absence);
            status = new RoleStatus(
                    role,
                    parts,
                    new StaleReadPolicy(own.id(), absence, Optional.empty(), keeper::members, poller::statuses));
            storage = new Storage(
                    own.name(),
                    () -> new NodeDisk.State(1L << 40, 1L << 40),
                    new StorageLimits(shape.logBytes(), Duration.ofDays(10_000), 1, 1),
                    new KeptHistory(log, archive),
                    status::status,
                    poller::statuses,
                    () -> Instant.ofEpochMilli(world.time().nanos() / 1_000_000));
        }

        private RoleSettings settings(long replayLimit) {
            RoleSettings usual = RoleSettings.defaults();
            return new RoleSettings(
                    usual.poll(),
                    usual.takeover(),
                    usual.open(),
                    usual.close(),
                    usual.drain(),
                    usual.transfer(),
                    usual.stop(),
                    usual.unresponsive(),
                    usual.silence(),
                    usual.firstBackOff(),
                    usual.maxBackOff(),
                    usual.patience(),
                    replayLimit);
        }

        boolean joined() {
            return local.formed().isPresent();
        }

        private void leaveLeadership() {
            if (role.view().writable()) {
                var unused = role.handOver(Optional.empty(), false);
            }
        }

        /** Restarts the operator process under a new node id. */
        private void beginAnew() {
            world.trace().accept(own.id() + " begins anew: its log lacks what nobody keeps");
            world.time().after(0, () -> {
                if (running == this) {
                    killOperator();
                    start();
                }
            });
        }

        private void startLog() {
            try {
                if (local.logBegun()) {
                    log.mustExist();
                } else {
                    log.begin();
                    local.markLogBegun();
                }
                log.start(archive);
                logRuns = true;
            } catch (IOException e) {
                broke(e);
                throw new UncheckedIOException(e);
            } catch (RuntimeException e) {
                broke(e);
                throw e;
            }
        }

        private void broke(Throwable cause) {
            failed = true;
            world.ledger().check(isFault(cause), () -> own.id() + " failed: " + cause);
        }

        void begin() {
            ModelRelay relay = new ModelRelay(engine, archive, life, world.random());
            engine.administeredBy(life, relay::serve);
            proxy.serve(role);
            role.addListener(view -> world.trace().accept(own.id() + " " + view));
            role.start();
            life.after(Duration.ZERO, poller::poll);
            life.every(POLL_PEERS, () -> {
                poller.poll();
                keeper.tick();
                replacement.tick();
            });
            life.every(OBSERVE, this::observe);
            life.every(LOOK_AT_STORAGE, () -> {
                engine.tick();
                if (logRuns) {
                    storage.look();
                }
            });
        }

        void end() {
            proxy.die();
            life.end();
            transport.die();
            archive.close();
        }

        /** Reports new transactions in the archive to the ledger. */
        private void observe() {
            if (!logRuns || archive.committed().seq() == 0) {
                return;
            }
            try {
                TransactionCursor cursor = observed;
                if (cursor == null) {
                    cursor = archive.read(
                            Math.max(archive.firstSeq(), world.ledger().lastSeq() + 1));
                    observed = cursor;
                }
                for (TransactionRecord record = cursor.next(Duration.ZERO);
                        record != null;
                        record = cursor.next(Duration.ZERO)) {
                    seen(record);
                }
            } catch (IllegalStateException e) { // The log starts inside an unfinished transaction.
                observed = null;
            } catch (InterruptedException e) {
                throw new IllegalStateException("nobody interrupts", e);
            }
        }

        /** Sends join requests until a member accepts this node. */
        void askToBeTakenIn() {
            for (Member member : directory.others(own.id())) {
                if (member.api().equals(own.api())) {
                    continue; // This member is the node's own former id.
                }
                boolean empty = !local.returning();
                var unused = peers.join(member.api(), new JoinRequest("simulation", own, empty, false))
                        .thenAccept(this::takenIn);
            }
            life.after(Duration.ofMillis(700), () -> {
                if (!joined()) {
                    askToBeTakenIn();
                }
            });
        }

        private void takenIn(JoinResult result) {
            if (joined()) {
                return;
            }
            world.trace().accept(own.id() + " is taken in");
            JoinResult.Start start = result.start();
            if (start != null) {
                try {
                    RaftReplicatedLog.reset(
                            disk,
                            start.read().position(),
                            start.read().members(),
                            start.read().payload());
                } catch (IOException e) {
                    throw new IllegalStateException("cannot begin the log of " + own.id(), e);
                }
            }
            MemberDirectory.remember(store, result.members());
            local.markJoined(result.formation());
            life.after(
                    Duration.ZERO,
                    () -> { // Restart with the state that is now on disk.
                        if (running == this) {
                            end();
                            running = null;
                            start();
                        }
                    });
        }

        private CaptureSession connect(long epoch, Consumer<Throwable> lost) {
            Committed committed = archive.committed();
            EnginePosition base = committed.epoch() == 0 ? engine.state().applied() : committed.position();
            ModelCapture capture =
                    new ModelCapture(engine, log, archive, life, world.random(), own.id(), epoch, base, lost);
            capture.connect();
            return capture;
        }

        private InputStream copy(Member donor, CopyForm form) throws IOException {
            ModelNode peer = world.peers().at(donor.api());
            life.sleep(Duration.ofMillis(1 + world.random().nextInt(50)));
            if (peer == null || cut(peer) || !peer.isUp() || !peer.role().view().readable()) {
                throw new IOException("no copy from " + donor.name());
            }
            if (form == CopyForm.FILES && peer.engine.applier() == 0) {
                throw new IOException("the engine of " + donor.name() + " does not follow");
            }
            Running giving = peer.running();
            world.trace().accept(own.id() + " gets a copy from " + peer.id());
            return new CopyStream(
                    peer.engine.copy(),
                    life,
                    () -> !cut(peer) && !giving.life.isOver() && peer.engine.works(),
                    world.random());
        }

        private boolean cut(ModelNode peer) {
            return world.network().isCut(own.id(), peer.id()) || world.network().isCut(peer.id(), own.id());
        }

        private void seen(TransactionRecord record) {
            world.ledger().committed(own.id(), record.seq(), record.epoch(), ModelRelay.read(record));
        }

        private void heard(PeerReport report) {
            keeper.heard(report);
        }

        @Override
        public void onLeader(long term) {
            world.ledger().leader(term, own.id());
            role.leadership().onLeader(term);
        }

        @Override
        public void onNotLeader(long term) {
            role.leadership().onNotLeader(term);
        }

        @Override
        public void onLeaderChanged(Optional<NodeId> leader, long term) {
            leader.ifPresent(node -> world.ledger().leader(term, node));
            role.leadership().onLeaderChanged(leader, term);
        }

        @Override
        public void onReseedRequired(long firstAvailable) {
            role.leadership().onReseedRequired(firstAvailable);
            replacement.want("its Raft log lacks entries that no other node retains, up to " + (firstAvailable - 1));
        }

        @Override
        public void onFatal(Throwable cause) {
            world.trace().accept(own.id() + ": " + cause);
            if (cause instanceof RemovedException && replacement.wanted()) {
                replacement.removed();
            } else if (cause instanceof RemovedException) {
                removed = true;
            } else {
                broke(cause);
            }
            role.leadership().onFatal(cause);
        }
    }

    static boolean isFault(@Nullable Throwable cause) {
        for (Throwable at = cause; at != null; at = at.getCause()) {
            if (at instanceof MemoryDisk.Fault) {
                return true;
            }
        }
        return false;
    }

    /** Exposes the log and the archive to {@link Storage} for retention. */
    private record KeptHistory(RaftReplicatedLog log, LogArchive archive) implements Storage.History {
        @Override
        public List<LogSegment> segments() {
            return log.segments();
        }

        @Override
        public long indexBefore(long millis) {
            return archive.indexBefore(millis);
        }

        @Override
        public void release(long seq, long lastIndex) {
            archive.release(seq, lastIndex);
        }

        @Override
        public void trimEngine() {}
    }
}
