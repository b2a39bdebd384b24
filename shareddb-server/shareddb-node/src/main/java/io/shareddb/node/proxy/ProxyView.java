package io.shareddb.node.proxy;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.EngineSummary;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.managed.ManagedEngine;
import io.shareddb.engine.mysql.restore.RestoreFence;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.archive.LogArchive;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.Gtid;
import io.shareddb.node.admin.EngineMonitor;
import io.shareddb.node.member.ClusterMember;
import io.shareddb.proxy.mysql.accounts.EngineAccounts;
import io.shareddb.proxy.mysql.cluster.ClusterAccess;
import io.shareddb.proxy.mysql.cluster.CommitGate;
import io.shareddb.proxy.mysql.cluster.CommittedHistory;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.cluster.NodeNumber;
import io.shareddb.proxy.mysql.cluster.SessionDefaults;
import io.shareddb.proxy.mysql.cluster.SessionDefaultsCache;
import io.shareddb.proxy.mysql.history.NodeHistory;
import io.shareddb.proxy.mysql.programs.StoredPrograms;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The proxy's view of the node, usable even before the node has joined a cluster. Thread-safe and non-blocking. */
public final class ProxyView implements ClusterAccess, CommitGate {
    private static final RoleView FORMING =
            new RoleView(NodeState.STARTING, "forming the cluster", 0, Optional.empty(), false, false, false);

    /**
     * The maximum time that a login waits for account changes to be applied. After that, the login is checked against
     * the engine's current accounts.
     */
    private static final Duration ACCOUNTS_WAIT = Duration.ofSeconds(2);

    private final NodeId own;
    private final RestoreFence fence = new RestoreFence();
    private final StoredPrograms programs = new StoredPrograms(this::administration);
    private final SessionDefaultsCache defaults = new SessionDefaultsCache(this::administration);
    private final List<Consumer<RoleView>> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable ClusterMember member;

    public ProxyView(NodeId own) {
        this.own = own;
    }

    /** Connects this view to the cluster member once the node has joined. */
    public void joined(ClusterMember joined) {
        member = joined;
        joined.statements().onDefinition(definition -> programs.defined(definition.sql()));
        joined.role().addListener(view -> {
            if (!view.writable()) {
                programs.invalidate(); // The engine may be reseeded before it leads again.
            }
        });
        joined.role().addListener(view -> listeners.forEach(listener -> listener.accept(view)));
    }

    @Override
    public RoleView role() {
        ClusterMember joined = member;
        return joined == null ? FORMING : joined.role().view();
    }

    @Override
    public Optional<StoredPrograms> programs() {
        return Optional.of(programs);
    }

    private Optional<DataSource> administration() {
        return running().flatMap(ProxyView::place).map(EngineAccess::administration);
    }

    @Override
    public SessionDefaults sessionDefaults() {
        return defaults.get();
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
        return Optional.ofNullable(member).map(ClusterMember::nodeHistory);
    }

    @Override
    public Optional<String> writesRefused() {
        ClusterMember joined = member;
        return joined == null ? Optional.empty() : joined.writesRefused();
    }

    @Override
    public CompletionStage<Void> recordVariables() {
        ClusterMember joined = member;
        return joined == null
                ? CompletableFuture.failedFuture(new IllegalStateException("not a member yet"))
                : joined.role().recordVariables().thenCompose(done -> defaults.refresh());
    }

    @Override
    public CompletionStage<Void> adoptVariables(Duration limit) {
        ClusterMember joined = member;
        return joined == null
                ? CompletableFuture.completedFuture(null)
                : joined.role()
                        .adoptVariables(joined.archive().committed().position(), limit)
                        .thenCompose(done -> defaults.refresh());
    }

    @Override
    public Optional<Duration> refusesReads() {
        ClusterMember joined = member;
        return joined == null ? Optional.empty() : joined.withoutLeader().refusesReads();
    }

    @Override
    public Registration onChange(Consumer<RoleView> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    public Optional<InetSocketAddress> leaderEndpoint() {
        ClusterMember joined = member;
        if (joined == null) {
            return Optional.empty();
        }
        return joined.role()
                .view()
                .leader()
                .filter(leader -> !leader.equals(own))
                .flatMap(joined::member)
                .map(ProxyView::endpoint);
    }

    @Override
    public List<InetSocketAddress> otherEndpoints() {
        ClusterMember joined = member;
        return joined == null
                ? List.of()
                : joined.members().stream()
                        .filter(other -> !other.id().equals(own))
                        .map(ProxyView::endpoint)
                        .toList();
    }

    @Override
    public int nodeNumber() {
        ClusterMember joined = member;
        return NodeNumber.of(
                own,
                joined == null
                        ? List.of()
                        : joined.members().stream().map(Member::id).toList());
    }

    private static InetSocketAddress endpoint(Member leader) {
        return InetSocketAddress.createUnresolved(leader.host(), leader.mysqlPort());
    }

    @Override
    public CommittedHistory history() {
        return new CommittedHistory() {
            @Override
            public long committedSeq() {
                ClusterMember joined = member;
                return joined == null ? 0 : joined.archive().committed().seq();
            }

            @Override
            public EnginePosition position() {
                ClusterMember joined = member;
                if (joined == null) {
                    throw new IllegalStateException("not a member yet");
                }
                return joined.archive().committed().position();
            }

            @Override
            public long appliedSeq() {
                ClusterMember joined = member;
                return joined == null ? 0 : joined.roleStatus().appliedSeq();
            }

            @Override
            public Duration lag() {
                ClusterMember joined = member;
                return joined == null
                        ? Duration.ZERO
                        : Duration.ofMillis((long) (joined.roleStatus().lagSeconds() * 1000));
            }

            @Override
            public long accountsSeq() {
                ClusterMember joined = member;
                return joined == null ? 0 : joined.statements().accountsSeq();
            }

            @Override
            public CompletionStage<Void> whenSeq(long seq) {
                ClusterMember joined = member;
                return joined == null
                        ? CompletableFuture.failedFuture(new IllegalStateException("not a member yet"))
                        : joined.archive().whenSeq(seq);
            }

            @Override
            public CompletionStage<Long> readBarrier() {
                ClusterMember joined = member;
                return joined == null
                        ? CompletableFuture.failedFuture(new IllegalStateException("not a member yet"))
                        : joined.readBarrier();
            }
        };
    }

    @Override
    public Optional<LogArchive> archive() {
        return Optional.ofNullable(member)
                .map(ClusterMember::archive)
                .filter(archive -> archive.committed().epoch() != 0);
    }

    @Override
    public Optional<LocalEngine> engine() {
        ClusterMember joined = member;
        EngineSummary summary = joined == null ? null : joined.roleStatus().engine();
        return summary == null
                ? Optional.empty()
                : running().flatMap(engine -> place(engine)
                        .map(access -> new LocalEngine(
                                host(engine, access),
                                summary.port(),
                                access.socket(),
                                engine.family().sessions().greetingVersion(summary.version()),
                                Optional.of(access.account()),
                                engine.family())));
    }

    /**
     * Describes the engines of the other nodes, for a node that has no engine. The family comes from the transaction
     * history and the version from one of the peers.
     */
    @Override
    public Optional<LocalEngine> enginesElsewhere() {
        ClusterMember joined = member;
        if (joined == null || joined.engine().isPresent()) {
            return Optional.empty();
        }
        String name = joined.archive().committed().family();
        Optional<String> version = joined.peers().stream()
                .flatMap(peer -> Optional.ofNullable(peer.lastKnown()).stream())
                .flatMap(status -> Optional.ofNullable(status.engine()).stream())
                .map(EngineSummary::version)
                .findFirst();
        return version.flatMap(known -> ManagedEngine.families().stream()
                .filter(family -> family.name().equals(name))
                .findFirst()
                .map(family -> new LocalEngine(
                        "", 0, Optional.empty(), family.sessions().greetingVersion(known), Optional.empty(), family)));
    }

    private Optional<MySqlProcess> running() {
        ClusterMember joined = member;
        return joined == null ? Optional.empty() : joined.engine().filter(MySqlProcess::alive);
    }

    private static Optional<EngineAccess> place(MySqlProcess engine) {
        try {
            return Optional.of(engine.access());
        } catch (EngineException e) { // The engine has just stopped.
            return Optional.empty();
        }
    }

    private static String host(MySqlProcess engine, EngineAccess access) {
        return engine.managed() ? "127.0.0.1" : access.host();
    }

    /** Returns the source of this node's database accounts, or empty if the engine is not running. */
    public Optional<EngineAccounts.Source> accounts() {
        return running().flatMap(engine -> place(engine)
                .map(access -> new EngineAccounts.Source(
                        access.administration(),
                        engine.family().accounts(),
                        host(engine, access),
                        awaitAccounts(engine))));
    }

    /** Returns the source of the engine's connection activity, or empty if the engine is not running. */
    public Optional<EngineMonitor.Source> activity() {
        return running().flatMap(engine -> place(engine)
                .map(access -> new EngineMonitor.Source(
                        access.administration(), engine.family().activity())));
    }

    /**
     * Returns a statement that waits until a follower's engine has applied the latest account change, or empty if no
     * wait is needed.
     */
    private Optional<String> awaitAccounts(MySqlProcess engine) {
        CommittedHistory history = history();
        return role().writable() || history.accountsSeq() <= history.appliedSeq()
                ? Optional.empty()
                : Optional.of(engine.family().sessions().awaitApplied(history.position(), ACCOUNTS_WAIT));
    }

    @Override
    public boolean isCommitted(Gtid gtid) {
        ClusterMember joined = member;
        return joined != null && joined.archive().isCommitted(gtid);
    }

    @Override
    public CompletionStage<Boolean> whenCommitted(Gtid gtid) {
        ClusterMember joined = member;
        return joined == null
                ? CompletableFuture.completedFuture(false)
                : joined.archive().whenCommitted(gtid);
    }

    @Override
    public long decidingEpoch() {
        ClusterMember joined = member;
        return joined == null ? 0 : joined.role().view().decidingEpoch(joined.own(), joined.archive());
    }
}
