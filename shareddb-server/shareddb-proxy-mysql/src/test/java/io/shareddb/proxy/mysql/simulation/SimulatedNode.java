package io.shareddb.proxy.mysql.simulation;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.history.outcome.EpochGeneration;
import io.shareddb.engine.history.outcome.WriteFence;
import io.shareddb.engine.mysql.flavor.NetworkPath;
import io.shareddb.engine.mysql.flavor.mariadb.MariaDbFlavor;
import io.shareddb.engine.mysql.hazard.HazardCheck;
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
import io.shareddb.proxy.mysql.simulation.SimulatedLog.Election;
import io.shareddb.proxy.mysql.simulation.SimulatedLog.Entry;
import io.shareddb.proxy.mysql.simulation.SimulatedLog.Epoch;
import io.shareddb.proxy.mysql.simulation.SimulatedLog.Transaction;
import io.shareddb.proxy.mysql.simulation.SimulatedSocket.Connection;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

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
    private final ScriptedEngine engine;
    private final StoredPrograms programs;
    private final HazardCache hazards;
    private final ProxyMetrics metrics = new ProxyMetrics(StateKind.pinLabels());
    private final SessionRegistry sessions;
    private final SessionAcceptor acceptor;
    private final Scheduler.Lane replication;
    private final Scheduler.Lane applier;
    private final Queue<Entry> unlearned = new ArrayDeque<>();
    private final Queue<Transaction> unapplied = new ArrayDeque<>();
    private final List<Connection> peerConnections = new ArrayList<>();
    private RoleView role = new RoleView(NodeState.STARTING, "", 0, Optional.empty(), false, false, false);
    private Optional<NodeId> epochLeader = Optional.empty();
    private HazardCheck.Result hazardResult = new HazardCheck.Result(List.of(), true, Set.of());
    private boolean isolated;
    private long throttleNanos;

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
        this.history = new LocalHistory(directory.resolve(name));
        this.engine = new ScriptedEngine(scheduler, log, name, number);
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
        log.addListener(entry -> {
            unlearned.add(entry);
            replication.post(entry::toString, () -> true, this::learnNext);
        });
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

    /** Returns the lane on which this node's engine applies the transactions of another leader. */
    Scheduler.Lane applier() {
        return applier;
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
        Entry entry = unlearned.poll();
        if (entry instanceof Transaction transaction) {
            unapplied.add(transaction);
            if (role.writable()) {
                applyAll();
            } else {
                applier.post("apply " + transaction.values(), this::applyNext);
            }
            history.append(transaction);
        } else if (entry instanceof Election) {
            stopLeading(Optional.empty());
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
    public Optional<String> writeRefusalReason() {
        return Optional.empty();
    }

    @Override
    public Optional<Duration> readRefusalDuration() {
        return Optional.empty();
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
    public CompletionStage<Long> readIndex() {
        return !isolated && role.writable() && role.epoch() == log.epoch().number()
                ? CompletableFuture.completedFuture((long) log.transactions().size())
                : CompletableFuture.failedFuture(new IOException("no quorum confirms this leader"));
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
        return 0;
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
