package io.shareddb.node.proxy;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.EngineSummary;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.backup.RestoreFence;
import io.shareddb.engine.history.NodeHistory;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.managed.ManagedEngine;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.archive.LogArchive;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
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
    private static final Duration ACCOUNT_SYNC_TIMEOUT = Duration.ofSeconds(2);

    private final NodeId localId;
    private final RestoreFence fence = new RestoreFence();
    private final StoredPrograms programs = new StoredPrograms(this::adminDataSource);
    private final SessionDefaultsCache defaults = new SessionDefaultsCache(this::adminDataSource);
    private final List<Consumer<RoleView>> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable ClusterMember member;

    public ProxyView(NodeId localId) {
        this.localId = localId;
    }

    /** Connects this view to the cluster member once the node has joined. */
    public void onJoined(ClusterMember currentMember) {
        member = currentMember;
        currentMember.statements().addDdlListener(ddl -> programs.onDdlExecuted(ddl.sql()));
        currentMember.role().addListener(view -> {
            if (!view.writable()) {
                programs.invalidate(); // The engine may be reseeded before it leads again.
            }
        });
        currentMember.role().addListener(view -> listeners.forEach(listener -> listener.accept(view)));
    }

    @Override
    public RoleView role() {
        ClusterMember currentMember = member;
        return currentMember == null ? FORMING : currentMember.role().view();
    }

    @Override
    public Optional<StoredPrograms> programs() {
        return Optional.of(programs);
    }

    private Optional<DataSource> adminDataSource() {
        return runningEngine().flatMap(ProxyView::tryAccess).map(EngineAccess::administration);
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
    public Optional<String> writeRefusalReason() {
        ClusterMember currentMember = member;
        return currentMember == null ? Optional.empty() : currentMember.writeRefusalReason();
    }

    @Override
    public CompletionStage<Void> replicateVariables() {
        ClusterMember currentMember = member;
        return currentMember == null
                ? CompletableFuture.failedFuture(new IllegalStateException("not a member yet"))
                : currentMember.role().recordVariables().thenCompose(ignored -> defaults.refresh());
    }

    @Override
    public CompletionStage<Void> adoptVariables(Duration timeout) {
        ClusterMember currentMember = member;
        return currentMember == null
                ? CompletableFuture.completedFuture(null)
                : currentMember
                        .role()
                        .adoptVariables(currentMember.archive().committed().position(), timeout)
                        .thenCompose(ignored -> defaults.refresh());
    }

    @Override
    public Optional<Duration> readRefusalDuration() {
        ClusterMember currentMember = member;
        return currentMember == null
                ? Optional.empty()
                : currentMember.staleReadPolicy().refusesReads();
    }

    @Override
    public Registration onChange(Consumer<RoleView> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    public Optional<InetSocketAddress> leaderEndpoint() {
        ClusterMember currentMember = member;
        if (currentMember == null) {
            return Optional.empty();
        }
        return currentMember
                .role()
                .view()
                .leader()
                .filter(leader -> !leader.equals(localId))
                .flatMap(currentMember::member)
                .map(ProxyView::endpoint);
    }

    @Override
    public List<InetSocketAddress> otherEndpoints() {
        ClusterMember currentMember = member;
        return currentMember == null
                ? List.of()
                : currentMember.members().stream()
                        .filter(other -> !other.id().equals(localId))
                        .map(ProxyView::endpoint)
                        .toList();
    }

    @Override
    public int nodeNumber() {
        ClusterMember currentMember = member;
        return NodeNumber.of(
                localId,
                currentMember == null
                        ? List.of()
                        : currentMember.members().stream().map(Member::id).toList());
    }

    private static InetSocketAddress endpoint(Member leader) {
        return InetSocketAddress.createUnresolved(leader.host(), leader.mysqlPort());
    }

    @Override
    public CommittedHistory history() {
        return new CommittedHistory() {
            @Override
            public long committedSeq() {
                ClusterMember currentMember = member;
                return currentMember == null
                        ? 0
                        : currentMember.archive().committed().seq();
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
            public CompletionStage<Void> whenCommitted(long seq) {
                ClusterMember joined = member;
                return joined == null
                        ? CompletableFuture.failedFuture(new IllegalStateException("not a member yet"))
                        : joined.archive().whenSeq(seq);
            }

            @Override
            public CompletionStage<Long> readIndex() {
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
        ClusterMember currentMember = member;
        EngineSummary summary =
                currentMember == null ? null : currentMember.roleStatus().engine();
        return summary == null
                ? Optional.empty()
                : runningEngine().flatMap(engine -> tryAccess(engine)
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
    public Optional<LocalEngine> remoteEngine() {
        ClusterMember currentMember = member;
        if (currentMember == null || currentMember.engine().isPresent()) {
            return Optional.empty();
        }
        String name = currentMember.archive().committed().family();
        Optional<String> version = currentMember.peers().stream()
                .flatMap(peer -> Optional.ofNullable(peer.lastKnown()).stream())
                .flatMap(status -> Optional.ofNullable(status.engine()).stream())
                .map(EngineSummary::version)
                .findFirst();
        return version.flatMap(peerVersion -> ManagedEngine.flavors().stream()
                .filter(family -> family.name().equals(name))
                .findFirst()
                .map(family -> new LocalEngine(
                        "",
                        0,
                        Optional.empty(),
                        family.sessions().greetingVersion(peerVersion),
                        Optional.empty(),
                        family)));
    }

    private Optional<MySqlProcess> runningEngine() {
        ClusterMember currentMember = member;
        return currentMember == null
                ? Optional.empty()
                : currentMember.engine().map(MySqlProcess::of).filter(MySqlProcess::isAlive);
    }

    private static Optional<EngineAccess> tryAccess(MySqlProcess engine) {
        try {
            return Optional.of(engine.access());
        } catch (EngineException e) { // The engine has just stopped.
            return Optional.empty();
        }
    }

    private static String host(MySqlProcess engine, EngineAccess access) {
        return engine.isManaged() ? "127.0.0.1" : access.host();
    }

    /** Returns the source of this node's database accounts, or empty if the engine is not running. */
    public Optional<EngineAccounts.Source> accounts() {
        return runningEngine().flatMap(engine -> tryAccess(engine)
                .map(access -> new EngineAccounts.Source(
                        access.administration(),
                        engine.family().accounts(),
                        host(engine, access),
                        accountSyncStatement(engine))));
    }

    /** Returns the source of the engine's connection activity, or empty if the engine is not running. */
    public Optional<EngineMonitor.Source> activity() {
        return runningEngine().flatMap(engine -> tryAccess(engine)
                .map(access -> new EngineMonitor.Source(
                        access.administration(), engine.family().activity())));
    }

    /**
     * Returns a statement that waits until a follower's engine has applied the latest account change, or empty if no
     * wait is needed.
     */
    private Optional<String> accountSyncStatement(MySqlProcess engine) {
        CommittedHistory history = history();
        return role().writable() || history.accountsSeq() <= history.appliedSeq()
                ? Optional.empty()
                : Optional.of(engine.family().sessions().awaitAppliedQuery(history.position(), ACCOUNT_SYNC_TIMEOUT));
    }

    @Override
    public boolean isCommitted(TransactionId gtid) {
        ClusterMember currentMember = member;
        return currentMember != null && currentMember.archive().isCommitted(gtid);
    }

    @Override
    public CompletionStage<Boolean> whenCommitted(TransactionId gtid) {
        ClusterMember currentMember = member;
        return currentMember == null
                ? CompletableFuture.completedFuture(false)
                : currentMember.archive().whenCommitted(gtid);
    }

    @Override
    public long decidingEpoch() {
        ClusterMember currentMember = member;
        return currentMember == null
                ? 0
                : currentMember.role().view().decidingEpoch(currentMember.localId(), currentMember.archive());
    }
}
