package io.shareddb.proxy.mysql.simulation;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.history.outcome.EpochGeneration;
import io.shareddb.engine.history.outcome.WriteFence;
import io.shareddb.engine.mysql.catalog.TableSources;
import io.shareddb.engine.mysql.flavor.NetworkPath;
import io.shareddb.engine.mysql.flavor.mariadb.MariaDbFlavor;
import io.shareddb.engine.mysql.hazard.HazardCheck;
import io.shareddb.engine.mysql.history.LoggedStatements;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import io.shareddb.log.transport.MemberAddress;
import io.shareddb.protocol.auth.AuthWorker;
import io.shareddb.proxy.CommitGate;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.Topology;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.continuity.OutcomeResolver;
import io.shareddb.proxy.core.ApiLogin;
import io.shareddb.proxy.core.FailedLogins;
import io.shareddb.proxy.endpoint.Admission;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.Authentication;
import io.shareddb.proxy.mysql.backend.EngineConnector;
import io.shareddb.proxy.mysql.client.ProxyNode;
import io.shareddb.proxy.mysql.client.SessionRegistry;
import io.shareddb.proxy.mysql.cluster.ClusterAccess;
import io.shareddb.proxy.mysql.cluster.EngineCache;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.node.SessionAcceptor;
import io.shareddb.proxy.mysql.programs.EmptySchema;
import io.shareddb.proxy.mysql.programs.HazardCache;
import io.shareddb.proxy.mysql.programs.StoredPrograms;
import io.shareddb.proxy.mysql.reads.ReadTracking;
import io.shareddb.proxy.mysql.simulation.SimulatedLog.Entry;
import io.shareddb.proxy.mysql.simulation.SimulatedLog.Epoch;
import io.shareddb.proxy.mysql.simulation.SimulatedLog.Note;
import io.shareddb.proxy.mysql.simulation.SimulatedLog.Transaction;
import io.shareddb.proxy.mysql.simulation.SimulatedSocket.Connection;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** A real proxy with a scripted engine. Its role follows from the entries of the log that it has learned. */
final class SimulatedNode implements Topology, CommittedHistory, CommitGate, ClusterAccess {
    private static final MariaDbFlavor FLAVOR = new MariaDbFlavor();
    private static final LocalEngine ENGINE = new LocalEngine(
            "127.0.0.1", 3306, Optional.empty(), NetworkPath.DIRECT, ScriptedEngine.VERSION, Optional.empty(), FLAVOR);

    private final Scheduler scheduler;
    private final SimulatedLog log;
    private final NodeId id;
    private final int number;
    private final Function<NodeId, SimulatedNode> members;
    private final LocalHistory history;
    private final SimulatedLease lease;
    private final ReadTracking reads;
    private final LoggedStatements statements = new LoggedStatements(() -> {});
    private final ScriptedEngine engine;
    private final StoredPrograms programs;
    private final HazardCache hazards;
    private final ProxyMetrics metrics = new ProxyMetrics(StateKind.pinLabels());
    private final SessionRegistry sessions;
    private final SessionAcceptor acceptor;
    private final Scheduler.Lane replication;
    private final Scheduler.Lane applier;
    private final Scheduler.Lane leaderAnswers;
    private final Queue<Runnable> unlearned = new ArrayDeque<>();
    private final Queue<Transaction> unapplied = new ArrayDeque<>();
    private final List<Connection> peerConnections = new ArrayList<>();
    private RoleView role = new RoleView(NodeState.STARTING, "", 0, Optional.empty(), false, false, false);
    private Optional<NodeId> epochLeader = Optional.empty();
    private HazardCheck.Result hazardResult = new HazardCheck.Result(List.of(), true, Set.of());
    private Optional<Duration> readRefusal = Optional.empty();
    private boolean isolated;
    private boolean allowsStaleReads;
    private long throttleNanos;
    private long databasesSeq;
    private int leaderRequests;

    SimulatedNode(
            Scheduler scheduler,
            SimulatedLog log,
            int number,
            ProxyConfig config,
            Function<NodeId, SimulatedNode> members,
            Path directory) {
        String name = "n" + number;
        this.scheduler = scheduler;
        this.log = log;
        this.id = new NodeId(name);
        this.number = number;
        this.members = members;
        this.engine = new ScriptedEngine(scheduler, log, name, number);
        Scheduler.Lane queries = scheduler.newLane(name + ".tracking");
        this.reads = new ReadTracking(
                this,
                new TrackedEngine(),
                task -> queries.post(() -> "task", () -> appliedSeq() >= committedSeq(), task),
                scheduler::nanoTime);
        this.history = new LocalHistory(directory.resolve(name), reads.changes());
        this.lease = new SimulatedLease(log, history, scheduler.newLane(name + ".lease"), this::reachesQuorum);
        this.leaderAnswers = scheduler.newLane(name + ".readIndex");
        this.programs = EmptySchema.programs(scheduler.newExecutor(name + ".programs"));
        this.hazards = EmptySchema.hazards(
                scheduler.newExecutor(name + ".hazards"), ScriptedEngine.VERSION, () -> hazardResult);
        this.replication = scheduler.newLane(name + ".log");
        this.applier = scheduler.newLane(name + ".applier");
        this.sessions = new SessionRegistry(new FirstIdIsZero(), new Admission(() -> config, metrics));
        SecureRandom random = new SecureRandom();
        Authentication auth = new Authentication(
                Accounts.single(new Credentials(ScriptedClient.USER, ScriptedClient.PASSWORD)),
                ApiLogin.create(random),
                new FailedLogins(scheduler::nanoTime),
                new AuthWorker(Runnable::run),
                random);
        this.acceptor = new SessionAcceptor(
                new ProxyNode(() -> config, this, new EngineCache(this), metrics, scheduler::nanoTime),
                sessions,
                auth,
                this,
                new OutcomeResolver(this, scheduler.newExecutor(name + ".outcomes"), scheduler::nanoTime),
                new EngineConnector(engine),
                scheduler.newExecutor(name + ".checks"));
        statements.addDdlListener(ddl -> databasesSeq = ddl.sql().contains("DATABASE") ? ddl.seq() : databasesSeq);
        history.log().addObserver(statements);
        log.addListener(lease);
        log.addListener(new Learner());
    }

    /** Answers at once, because its lane holds each query until the engine shows all commits. */
    private final class TrackedEngine implements ReadTracking.Engine {
        @Override
        public long awaitCommitted() {
            return committedSeq();
        }

        @Override
        public void readSources(TableSources.Visitor visitor) {
            engine.readSources(visitor);
        }
    }

    /** Passes the events of the log to the replication lane. */
    private final class Learner implements SimulatedLog.Listener {
        @Override
        public void onElection() {
            post(() -> "election", () -> stopLeading(Optional.empty()));
        }

        @Override
        public void onProposed(int index, Entry entry) {}

        @Override
        public void onCommitted(int index, Entry entry) {
            post(entry::toString, () -> learn(index, entry));
        }

        private void post(Supplier<String> description, Runnable event) {
            unlearned.add(event);
            replication.post(description, () -> true, SimulatedNode.this::learnNext);
        }
    }

    /** The ids decide the order in which sessions learn of an event, so they must be the same in each run. */
    private static final class FirstIdIsZero extends SecureRandom {
        private static final long serialVersionUID = 1;

        @Override
        public int nextInt(int bound) {
            return 0;
        }
    }

    // The controls of a test.

    NodeId id() {
        return id;
    }

    ScriptedEngine scriptedEngine() {
        return engine;
    }

    /** Returns the lane on which this node learns of commits and leaders. */
    Scheduler.Lane replication() {
        return replication;
    }

    /** Returns the lane on which this node's engine applies the transactions of another leader, or its late commits. */
    Scheduler.Lane applier() {
        return applier;
    }

    SimulatedLease lease() {
        return lease;
    }

    /** Returns how often this node has requested a read index from the leader or, as the leader, from a quorum. */
    int leaderRequests() {
        return leaderRequests;
    }

    /** Makes the node refuse reads, as it does after a long time without a leader. */
    void refuseReads() {
        readRefusal = Optional.of(SimulatedCluster.LONG_TIME);
    }

    /** Sets {@code STALE_READS=allow}. */
    void allowStaleReads() {
        allowsStaleReads = true;
    }

    /** Starts to load the dependencies between tables, as the first read beside a write does. */
    void loadDependencies() {
        var _ = reads.tablesOf("", "");
    }

    /** Returns whether this node knows the current leader, and that leader can reach both a quorum and this node. */
    boolean reachesQuorum() {
        return log.isOpen(role.epoch())
                && role.leader()
                        .filter(this::isReachable)
                        .map(members)
                        .filter(leader -> leader.role.writable() && leader.role.epoch() == role.epoch())
                        .isPresent();
    }

    SessionRegistry sessions() {
        return sessions;
    }

    ProxyMetrics metrics() {
        return metrics;
    }

    /** Returns the open connections between this node and other nodes, in both directions. */
    List<Connection> peerConnections() {
        return peerConnections.stream().filter(Connection::isOpen).toList();
    }

    void accept(Channel client) {
        acceptor.accept(client, Origin.CLIENT);
    }

    /** Makes the check of each further statement find {@code result}. */
    void findHazards(HazardCheck.Result result) {
        hazardResult = result;
    }

    /** Makes flow control hold each commit's OK for {@code delay}. */
    void throttle(Duration delay) {
        throttleNanos = delay.toNanos();
    }

    /** Cuts this node off in silence, or connects it again. The packets in between are only delayed. */
    void isolate(boolean value) {
        if (isolated == value) {
            return;
        }
        isolated = value;
        lease.expire();
        Consumer<Scheduler.Lane> change = value ? Scheduler.Lane::pause : Scheduler.Lane::resume;
        List.of(replication, engine.capture()).forEach(change);
        peerConnections.forEach(connection -> connection.lanes().forEach(change));
    }

    /** Makes the proxy hold new commands, as the leader does before a switchover. */
    void switching(boolean value) {
        publish(new RoleView(role.state(), "", role.epoch(), role.leader(), role.writable(), role.readable(), value));
    }

    /** Closes the pooled backends, as each notice of the role does. */
    void clearPool() {
        acceptor.roleChanged(role);
    }

    void close() {
        history.close();
    }

    // The node's progress in the log.

    void learnAll() {
        while (!unlearned.isEmpty()) {
            learnNext();
        }
    }

    private void learnNext() {
        Optional.ofNullable(unlearned.poll()).ifPresent(Runnable::run);
    }

    private void learn(int index, Entry entry) {
        history.receive(index, entry);
        if (entry instanceof Transaction transaction) {
            unapplied.add(transaction);
            if (role.writable() && !engine.commitsLate()) {
                applyAll();
            } else {
                applier.post("apply " + transaction.values(), this::applyNext);
            }
            history.append(transaction);
        } else if (entry instanceof Note note) {
            history.append(note);
        } else if (entry instanceof Epoch epoch) {
            epochLeader = Optional.of(epoch.leader());
            history.openEpoch(epoch.number());
            stopLeading(epochLeader);
            // A re-elected leader first appends the transactions that only its engine has.
            engine.capture().post("begin " + epoch, () -> takeRole(epoch));
        }
    }

    private void stopLeading(Optional<NodeId> leader) {
        programs.invalidate();
        hazards.invalidate();
        publish(new RoleView(NodeState.FOLLOWING, "", history.epoch(), leader, false, true, false));
    }

    private void takeRole(Epoch epoch) {
        if (!epoch.leader().equals(id)) {
            engine.changeReign(0);
            return;
        }
        learnAll();
        if (epoch.equals(log.epoch()) && role.leader().isPresent()) {
            applyAll();
            engine.changeReign(epoch.reign());
            engine.start();
            publish(new RoleView(NodeState.LEADING, "", epoch.number(), Optional.of(id), true, true, false));
        }
    }

    private void applyNext() {
        Optional.ofNullable(unapplied.poll()).ifPresent(engine::apply);
    }

    private void applyAll() {
        while (!unapplied.isEmpty()) {
            applyNext();
        }
    }

    private void publish(RoleView view) {
        role = view;
        acceptor.roleChanged(view);
    }

    // The proxy's view of the cluster.

    @Override
    public RoleView role() {
        return role;
    }

    @Override
    public Registration onChange(Consumer<RoleView> listener) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<MemberAddress> leaderAddress() {
        return role.leader().filter(leader -> !leader.equals(id)).map(MemberAddress::new);
    }

    /** Returns no address, because a broadcast has a timeout in real time. */
    @Override
    public List<MemberAddress> otherAddresses() {
        return List.of();
    }

    @Override
    public Future<Channel> openStream(EventLoop loop, MemberAddress address) {
        SimulatedNode server = members.apply(address.node());
        Connection connection = Connection.open(scheduler, id + "#" + peerConnections.size(), "" + server.id, address);
        addPeerConnection(connection);
        server.addPeerConnection(connection);
        server.acceptor.accept(connection.server(), Origin.PEER);
        return loop.newSucceededFuture(connection.client());
    }

    private void addPeerConnection(Connection connection) {
        peerConnections.add(connection);
        if (isolated) {
            connection.lanes().forEach(Scheduler.Lane::pause);
        }
    }

    @Override
    public boolean isReachable(NodeId node) {
        return !isolated && !members.apply(node).isolated;
    }

    @Override
    public int nodeNumber() {
        return number;
    }

    @Override
    public CommittedHistory history() {
        return this;
    }

    @Override
    public Optional<LogHistory> transactions() {
        return Optional.of(history.log());
    }

    @Override
    public CompletionStage<WriteFence> writeFence() {
        return role.leader()
                .filter(this::isReachable)
                .map(members)
                .filter(leader -> leader.role.writable())
                .map(leader -> new WriteFence(EpochGeneration.current(leader.history.log()), leader.committedSeq()))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> CompletableFuture.failedFuture(new IOException("no leader accepts writes")));
    }

    @Override
    public CompletionStage<?> appendNote(ByteBuffer bytes) {
        if (!role.writable()) {
            return CompletableFuture.failedFuture(new IOException("this node accepts no writes"));
        }
        Note note = new Note(bytes);
        long epoch = role.epoch();
        CompletableFuture<Boolean> committed = new CompletableFuture<>();
        engine.capture().post("commit a note", () -> {
            if (log.isOpen(epoch) && log.offer(note, log.epoch().reign())) {
                committed.complete(true);
            } else {
                committed.completeExceptionally(new IOException("the epoch has ended"));
            }
        });
        return committed;
    }

    @Override
    public boolean allowsStaleReads() {
        return allowsStaleReads;
    }

    @Override
    public Optional<String> writeRefusalReason() {
        return Optional.empty();
    }

    @Override
    public Optional<Duration> readRefusalDuration() {
        return readRefusal;
    }

    @Override
    public long committedSeq() {
        return history.seq();
    }

    @Override
    public EnginePosition position() {
        return history.position(FLAVOR);
    }

    @Override
    public long appliedSeq() {
        return engine.appliedSeq();
    }

    @Override
    public Duration lag() {
        return Duration.ZERO;
    }

    @Override
    public CompletionStage<Void> whenCommitted(long seq) {
        return history.log().whenSeq(seq);
    }

    @Override
    public OptionalLong leasedIndex() {
        if (!lease.use()) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(role.writable() ? log.entries().size() : history.lastIndex());
    }

    @Override
    public CompletionStage<Void> whenEntryCommitted(long index) {
        return history.log().whenApplied(index);
    }

    @Override
    public CompletionStage<Long> readIndex() {
        OptionalLong leased = leasedIndex();
        if (leased.isPresent()) {
            return whenEntryCommitted(leased.getAsLong()).thenApply(reached -> committedSeq());
        }
        leaderRequests++;
        if (!reachesQuorum()) {
            return CompletableFuture.failedFuture(new IOException("no quorum confirms a leader"));
        }
        long seq = log.transactions().size();
        CompletableFuture<Long> answer = new CompletableFuture<>();
        leaderAnswers.post("seq " + seq, () -> answer.complete(seq));
        return answer;
    }

    @Override
    public CompletionStage<Long> leaderReadIndex() {
        return role.writable()
                ? readIndex().thenCompose(seq -> whenCommitted(seq).thenApply(reached -> seq))
                : CompletableFuture.failedFuture(new IOException("this node is not the leader"));
    }

    @Override
    public long seqOf(TransactionId transactionId) {
        return history.seqOf(transactionId);
    }

    @Override
    public boolean isCommitted(TransactionId transactionId) {
        return history.contains(transactionId);
    }

    @Override
    public CompletionStage<Boolean> whenCommitted(TransactionId transactionId) {
        if (history.contains(transactionId) || !role.writable()) {
            return CompletableFuture.completedFuture(history.contains(transactionId));
        }
        return history.whenCommitted(transactionId);
    }

    @Override
    public long decidingEpoch() {
        return epochLeader.equals(Optional.of(id)) && !role.writable() ? 0 : history.epoch();
    }

    @Override
    public long reserveDelayNanos() {
        return throttleNanos;
    }

    @Override
    public Topology topology() {
        return this;
    }

    @Override
    public long accountsSeq() {
        return statements.accountsSeq();
    }

    @Override
    public long databasesSeq() {
        return databasesSeq;
    }

    @Override
    public Optional<ReadTracking> reads() {
        return Optional.of(reads);
    }

    @Override
    public Optional<LocalEngine> engine() {
        return Optional.of(ENGINE);
    }

    @Override
    public Optional<StoredPrograms> programs() {
        return Optional.of(programs);
    }

    @Override
    public Optional<HazardCache> hazards() {
        return Optional.of(hazards);
    }

    @Override
    public String toString() {
        return id.toString();
    }
}
