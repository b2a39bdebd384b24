package io.shareddb.node.proxy;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.shareddb.api.peer.HttpPeerClient;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.backup.RestoreFence;
import io.shareddb.engine.history.NodeHistory;
import io.shareddb.engine.history.outcome.WriteFence;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.engine.spi.EngineAccount;
import io.shareddb.log.NodeId;
import io.shareddb.log.ReadDemand;
import io.shareddb.log.history.CommitPoint;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import io.shareddb.log.transport.MemberAddress;
import io.shareddb.node.accounts.AccountOperations;
import io.shareddb.node.member.ClusterMember;
import io.shareddb.node.member.CurrentMember;
import io.shareddb.proxy.ClientEndpoint;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.NodeNumber;
import io.shareddb.proxy.ProxyHost;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The proxy's view of the node, usable even before the node has joined a cluster. Thread-safe. */
public final class ProxyView implements ProxyHost {
    private static final RoleView FORMING =
            new RoleView(NodeState.STARTING, "forming the cluster", 0, Optional.empty(), false, false, false);
    private static final Set<NodeState> RUNNING = Set.of(NodeState.LEADING, NodeState.FOLLOWING, NodeState.DRAINING);

    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(1);

    private final NodeId localId;
    private final CurrentMember member;
    private final HttpPeerClient peers;
    private final SharedRequest<Long> leaderSeq = new SharedRequest<>(this::askLeader);
    private final CommittedHistory history;
    private final RestoreFence fence = new RestoreFence();
    private final List<Consumer<RoleView>> listeners = new CopyOnWriteArrayList<>();

    private final UnaryOperator<RoleView> restriction;

    // Guarded by this, because the role and the restriction change on different threads.
    private RoleView unrestricted = FORMING;
    private RoleView announced = FORMING;

    /**
     * Creates a view.
     *
     * @param restriction withdraws the reads from a role if the engine's settings demand it
     */
    public ProxyView(NodeId localId, CurrentMember member, HttpPeerClient peers, UnaryOperator<RoleView> restriction) {
        this.restriction = restriction;
        this.localId = localId;
        this.member = member;
        this.peers = peers;
        this.history = new History(member, leaderSeq, /* servesClients= */ true);
    }

    /** Passes a change of the node's role to the listeners. */
    public void roleChanged(RoleView role) {
        leaderSeq.abandon(new OperationException("the leader may have changed"));
        announce(role);
    }

    /** Notifies the listeners if the restriction has changed the role. */
    public synchronized void restrictionChanged() {
        if (!restriction.apply(unrestricted).equals(announced)) {
            announce(unrestricted);
        }
    }

    private synchronized void announce(RoleView role) {
        RoleView next = restriction.apply(role);
        unrestricted = role;
        announced = next;
        listeners.forEach(listener -> listener.accept(next));
    }

    @Override
    public Registration onChange(Consumer<RoleView> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    public RoleView role() {
        return member.get()
                .map(joined -> restriction.apply(joined.role().view()))
                .orElse(FORMING);
    }

    public RestoreFence fence() {
        return fence;
    }

    @Override
    public Optional<RestoreFence> restoreFence() {
        return Optional.of(fence);
    }

    @Override
    public Optional<NodeHistory> nodeHistory() {
        return member.get().flatMap(ClusterMember::nodeHistory);
    }

    @Override
    public Optional<String> writeRefusalReason() {
        return member.get().flatMap(ClusterMember::writeRefusalReason);
    }

    @Override
    public Optional<Duration> readRefusalDuration() {
        return member.get().flatMap(joined -> joined.staleReadPolicy().refusesReads());
    }

    @Override
    public boolean allowsStaleReads() {
        return member.get()
                .filter(joined -> joined.staleReadPolicy().allowsStaleReads())
                .isPresent();
    }

    /** The log can learn of a later epoch, and obtain a lease in it, before the role has stopped leading. */
    @Override
    public boolean leadsWith(long seq) {
        Optional<CommitPoint> committed =
                member.get().map(joined -> joined.history().committed());
        RoleView role = role();
        return role.writable()
                && committed
                        .filter(point -> seq <= point.seq() && point.epoch() == role.epoch())
                        .isPresent();
    }

    @Override
    public CompletionStage<Void> replicateVariables() {
        return member.call(joined -> joined.role().recordVariables());
    }

    @Override
    public CompletionStage<Void> adoptVariables(Duration timeout) {
        return member.get()
                .map(joined -> joined.role()
                        .adoptVariables(joined.history().committed().position(), timeout))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    @Override
    public Optional<InetSocketAddress> leaderEndpoint() {
        return remoteLeader().map(ProxyView::endpoint);
    }

    private Optional<Member> remoteLeader() {
        return role().leader()
                .filter(leader -> !leader.equals(localId))
                .flatMap(leader -> member.get().flatMap(joined -> joined.member(leader)));
    }

    @Override
    public NodeId localId() {
        return localId;
    }

    @Override
    public Optional<MemberAddress> leaderAddress() {
        return remoteLeader()
                .map(Member::id)
                .filter(leader -> !isHalted(leader))
                .map(MemberAddress::new);
    }

    /** A halted node can win an election, but it will not execute a forwarded statement. */
    private boolean isHalted(NodeId node) {
        return member.get().stream()
                .flatMap(joined -> joined.peers().stream())
                .filter(peer -> peer.reachable() && peer.member().id().equals(node))
                .flatMap(peer -> Stream.ofNullable(peer.lastKnown()))
                .anyMatch(status -> status.conditions().contains(NodeStatus.Condition.HALTED));
    }

    @Override
    public List<MemberAddress> otherAddresses() {
        return member.members().stream()
                .map(Member::id)
                .filter(other -> !other.equals(localId))
                .map(MemberAddress::new)
                .toList();
    }

    @Override
    public Future<Channel> openStream(EventLoop loop, MemberAddress address) {
        return member.get()
                .map(joined -> joined.tunnels().openStream(loop, address, ClientEndpoint.TUNNEL_SERVICE))
                .orElseGet(() -> loop.newFailedFuture(new IOException(member.notJoinedMessage())));
    }

    @Override
    public List<InetSocketAddress> allEndpoints() {
        return member.members().stream().map(ProxyView::endpoint).toList();
    }

    @Override
    public List<NodeId> runningNodes() {
        Stream<NodeId> peers = member.get().stream()
                .flatMap(joined -> joined.peers().stream())
                .filter(peer -> peer.reachable()
                        && peer.lastKnown() != null
                        && RUNNING.contains(peer.lastKnown().state()))
                .map(peer -> peer.member().id());
        return (RUNNING.contains(role().state()) ? Stream.concat(Stream.of(localId), peers) : peers).toList();
    }

    @Override
    public boolean isReachable(NodeId node) {
        return member.get().stream()
                .flatMap(joined -> joined.peers().stream())
                .anyMatch(peer -> peer.reachable() && peer.member().id().equals(node));
    }

    @Override
    public Duration followerLag() {
        return member.get().stream()
                .flatMap(joined -> joined.peers().stream().map(peer -> peer.lag(joined.history())))
                .reduce(history.lag(), BinaryOperator.maxBy(Duration::compareTo));
    }

    private static InetSocketAddress endpoint(Member node) {
        return InetSocketAddress.createUnresolved(node.host(), node.clientPort());
    }

    @Override
    public int nodeNumber() {
        return NodeNumber.of(localId, member.members().stream().map(Member::id).toList());
    }

    @Override
    public CommittedHistory history() {
        return history;
    }

    @Override
    public Optional<LogHistory> transactions() {
        return member.get()
                .map(ClusterMember::history)
                .filter(history -> history.committed().epoch() != 0);
    }

    @Override
    public CompletionStage<WriteFence> writeFence() {
        return member.call(joined -> remoteLeader()
                .map(leader -> peers.writeFence(leader.clusterAddress()))
                .orElseGet(joined::writeFence));
    }

    @Override
    public CompletionStage<?> appendNote(ByteBuffer note) {
        return member.call(joined -> joined.appendNote(note));
    }

    private CompletionStage<Long> askLeader() {
        return member.call(joined -> remoteLeader()
                .map(leader -> peers.writeFence(leader.clusterAddress()).thenApply(WriteFence::seq))
                .orElseGet(joined::readBarrier));
    }

    @Override
    public Optional<EngineProcess> runningEngine() {
        return member.get().flatMap(ClusterMember::engine).filter(EngineProcess::isAlive);
    }

    @Override
    public Optional<LocalServer> localServer() {
        return member.get()
                .map(joined -> joined.roleStatus().engine())
                .map(summary -> new LocalServer(summary.port(), summary.version()));
    }

    /** Takes the family from the transaction history and the version from one of the peers. */
    @Override
    public Optional<RemoteServer> remoteServer() {
        return member.get()
                .filter(joined -> joined.engine().isEmpty())
                .flatMap(witness -> witness.peers().stream()
                        .flatMap(peer -> Optional.ofNullable(peer.lastKnown()).stream())
                        .flatMap(status -> Optional.ofNullable(status.engine()).stream())
                        .findFirst()
                        .map(engine ->
                                new RemoteServer(witness.history().committed().family(), engine.version())));
    }

    @Override
    public List<String> engineVersions() {
        Stream<Optional<String>> others = member.get().stream()
                .flatMap(joined -> joined.peers().stream())
                .filter(peer -> peer.member().kind() != NodeKind.WITNESS)
                .map(peer -> Optional.ofNullable(peer.lastKnown())
                        .map(NodeStatus::engine)
                        .map(NodeStatus.EngineSummary::version));
        return Stream.concat(Stream.of(localServer().map(LocalServer::version)), others)
                .map(version -> version.orElse(""))
                .toList();
    }

    @Override
    public boolean hasOlderMember() {
        return member.get().stream()
                .flatMap(joined -> joined.peers().stream())
                .flatMap(peer -> Stream.ofNullable(peer.lastKnown()))
                .anyMatch(NodeStatus::runsOlderVersion);
    }

    @Override
    public Optional<String> oldestVersion() {
        return engineVersions().stream()
                .filter(version -> !version.isEmpty())
                .reduce((oldest, next) ->
                        EngineVersion.parse(oldest).isNewerSeriesThan(EngineVersion.parse(next)) ? next : oldest);
    }

    @Override
    public List<EngineAccount> findAccountsOnPeers(String user) throws IOException {
        ClusterMember joined = member.get().orElseThrow(() -> new IOException(member.notJoinedMessage()));
        return AccountOperations.findOnPeers(joined, peers, user);
    }

    @Override
    public boolean isCommitted(TransactionId transaction) {
        return member.get()
                .filter(joined -> joined.history().isCommitted(transaction))
                .isPresent();
    }

    @Override
    public CompletionStage<Boolean> whenCommitted(TransactionId transaction) {
        return member.get()
                .map(joined -> joined.history().whenCommitted(transaction))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    @Override
    public long seqOf(TransactionId transaction) {
        Optional<ClusterMember> joined = member.get();
        return joined.isPresent() ? joined.get().history().recentSeq(transaction) : 0;
    }

    @Override
    public long reserveDelayNanos() {
        Optional<ClusterMember> joined = member.get();
        return joined.isPresent() ? joined.get().flowControl().reserveDelayNanos() : 0;
    }

    @Override
    public long decidingEpoch() {
        return member.get()
                .map(joined -> joined.role().view().decidingEpoch(localId, joined.history()))
                .orElse(0L);
    }

    private record History(CurrentMember member, SharedRequest<Long> leaderSeq, boolean servesClients)
            implements CommittedHistory {
        @Override
        public long committedSeq() {
            return member.get()
                    .map(joined -> joined.history().committed().seq())
                    .orElse(0L);
        }

        @Override
        public EnginePosition position() {
            return member.get()
                    .orElseThrow(() -> new IllegalStateException(member.notJoinedMessage()))
                    .history()
                    .committed()
                    .position();
        }

        @Override
        public long appliedSeq() {
            return member.get().map(joined -> joined.roleStatus().appliedSeq()).orElse(0L);
        }

        @Override
        public Duration lag() {
            return member.get()
                    .map(joined -> Duration.ofMillis((long) (joined.roleStatus().lagSeconds() * 1000)))
                    .orElse(Duration.ZERO);
        }

        @Override
        public CompletionStage<Void> whenCommitted(long seq) {
            return member.call(joined -> joined.history().whenSeq(seq));
        }

        @Override
        public void expedite(ReadDemand demand) {
            if (servesClients || demand == ReadDemand.WAITING) {
                member.get().ifPresent(joined -> joined.history().expedite(demand));
            }
        }

        @Override
        public OptionalLong leasedIndex() {
            Optional<ClusterMember> joined = member.get();
            return servesClients && joined.isPresent() ? joined.get().leasedIndex() : OptionalLong.empty();
        }

        @Override
        public CompletionStage<Void> whenEntryCommitted(long index) {
            return member.call(joined -> joined.history().whenApplied(index));
        }

        @Override
        public CompletionStage<Long> readIndex() {
            OptionalLong index = leasedIndex();
            if (index.isEmpty()) {
                return leaderSeq.send();
            }
            ClusterMember joined = member.get().orElseThrow();
            CommitPoint committed = joined.history().committed();
            if (committed.logIndex() >= index.getAsLong()) {
                return CompletableFuture.completedFuture(committed.seq());
            }
            expedite(ReadDemand.WAITING);
            CompletableFuture<Void> reached =
                    joined.history().whenApplied(index.getAsLong()).toCompletableFuture();
            // The entry never commits if its leader fails, and the next leader's log may be shorter.
            return reached.orTimeout(COMMIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .thenApply(done -> committedSeq());
        }

        @Override
        public CompletionStage<Long> leaderReadIndex() {
            return member.call(ClusterMember::readBarrier);
        }

        @Override
        public CommittedHistory forInternalReads() {
            return new History(member, leaderSeq, /* servesClients= */ false);
        }
    }
}
