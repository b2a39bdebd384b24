package io.shareddb.proxy.mysql.node;

import io.netty.channel.Channel;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.ReadEviction;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.restore.MySqlRestoreEngine;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.io.WorkerPools;
import io.shareddb.protocol.auth.AuthWorker;
import io.shareddb.proxy.CommitGate;
import io.shareddb.proxy.SessionMonitor;
import io.shareddb.proxy.Topology;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.continuity.OutcomeResolver;
import io.shareddb.proxy.core.ApiLogin;
import io.shareddb.proxy.core.FailedLogins;
import io.shareddb.proxy.core.NodeMemory;
import io.shareddb.proxy.core.PoisonQueryGuard;
import io.shareddb.proxy.endpoint.AbstractEndpoint;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.Authentication;
import io.shareddb.proxy.mysql.backend.BackendPool;
import io.shareddb.proxy.mysql.backend.EngineConnector;
import io.shareddb.proxy.mysql.client.AppliedWatermark;
import io.shareddb.proxy.mysql.client.IdleReaper;
import io.shareddb.proxy.mysql.client.OneShotQueries;
import io.shareddb.proxy.mysql.client.ProxyNode;
import io.shareddb.proxy.mysql.client.SessionHandle;
import io.shareddb.proxy.mysql.client.SessionRegistry;
import io.shareddb.proxy.mysql.cluster.ClusterAccess;
import io.shareddb.proxy.mysql.cluster.EngineCache;
import io.shareddb.proxy.mysql.execution.CommandExecutor;
import io.shareddb.proxy.mysql.session.ProxySession;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.StatementDigest;
import io.shareddb.proxy.stats.StatementStatistics;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;

/** The MySQL endpoint of a node or of an embedded proxy. Thread-safe. */
public final class MySqlEndpoint extends AbstractEndpoint<SessionRegistry> {
    private static final int MAX_DIGESTS = 1_000;

    private final ProxyNode node;
    private final Authentication auth;
    private final BackendPool pool;
    private final AppliedWatermark watermark;
    private final OutcomeResolver outcomes;
    private final StatementStatistics statistics =
            new StatementStatistics(MAX_DIGESTS, StatementDigest::of, System::currentTimeMillis);
    private final NodeMemory memory = new NodeMemory(Runtime.getRuntime().maxMemory());
    private final ProxySession.Factory sessionFactory;
    private final ExecutorService authExecutor = WorkerPools.create(1, 1000, "proxy-auth");
    private final Topology.Registration registration;

    MySqlEndpoint(
            ProxyConfig initial, ClusterAccess cluster, CommitGate gate, Accounts accounts, FailedLogins failedLogins) {
        super(State.create(initial, StateKind.pinLabels(), SessionRegistry::new));
        SecureRandom random = new SecureRandom();
        this.node = new ProxyNode(currentConfig::get, cluster, new EngineCache(cluster), metrics());
        this.auth = new Authentication(
                accounts, ApiLogin.create(random), failedLogins, new AuthWorker(authExecutor), random);
        this.pool = new BackendPool(
                Collections.min(List.of(initial.timeouts().engineIdle(), IdleReaper.SHORTAGE_DELAY))
                        .dividedBy(2),
                node.metrics(),
                cluster::accountsSeq);
        this.watermark = new AppliedWatermark(
                node.cluster().history(), initial.timeouts().ownWriteWait());
        this.outcomes = new OutcomeResolver(node.cluster());
        IdleReaper idleReaper = new IdleReaper(initial, sessions, pool);
        EngineConnector connector = new EngineConnector();
        CommandExecutor.Shared shared = new CommandExecutor.Shared(
                gate,
                watermark,
                pool,
                idleReaper,
                connector,
                new OneShotQueries(node, connector),
                new PoisonQueryGuard(System::nanoTime),
                outcomes,
                statistics,
                memory,
                // One thread bounds the heap usage of checks, and the budget for long statements bounds the queue.
                WorkerPools.create(1, WorkerPools.UNBOUNDED, "proxy-check"));
        this.sessionFactory = new ProxySession.Factory(node, auth, sessions, shared);
        idleReaper.start(loops());
        this.registration = node.cluster().onChange(this::roleChanged);
    }

    /**
     * Creates a proxy and opens its port. The caller closes the proxy.
     *
     * @throws IOException if the address is not available; the message names it
     */
    public static MySqlEndpoint start(ProxyConfig config, ClusterAccess cluster, CommitGate gate, Accounts accounts)
            throws IOException {
        MySqlEndpoint proxy = create(config, cluster, gate, accounts);
        try {
            proxy.listen();
            return proxy;
        } catch (IOException | RuntimeException e) {
            proxy.close();
            throw e;
        }
    }

    /** Creates a proxy whose port stays closed until {@link #listen}. */
    public static MySqlEndpoint create(ProxyConfig config, ClusterAccess cluster, CommitGate gate, Accounts accounts) {
        return new MySqlEndpoint(config, cluster, gate, accounts, new FailedLogins(System::nanoTime));
    }

    @Override
    protected void accept(Channel channel, Origin port) {
        new HandshakeHandler(node, auth, sessions, memory, sessionFactory, port).accept(channel);
    }

    private void roleChanged(RoleView view) {
        pool.clear();
        if (!view.writable()) {
            // Reads must see the commits that this node acknowledged as leader.
            watermark.recordSeen(node.cluster().history().committedSeq());
        }
        if (!view.readable()) {
            watermark.engineLost();
        }
        sessions.forEach(SessionHandle::roleChanged);
    }

    /** Returns the credentials with which this node's management API logs in to this proxy. */
    public ApiLogin apiLogin() {
        return auth.api();
    }

    @Override
    public CompletionStage<List<Long>> evictReads(Set<Long> connections, ReadEviction eviction) {
        return sessions.collect(session -> session.evictRead(connections, eviction));
    }

    @Override
    public void beforeWrites(EngineProcess engine) {
        node.cluster()
                .restoreFence()
                .ifPresent(fence -> fence.setUnfinished(MySqlRestoreEngine.hasUnfinishedRestore(
                        MySqlProcess.of(engine).access())));
    }

    @Override
    public SessionMonitor monitor() {
        return new MySqlSessionMonitor(sessions, auth.accounts());
    }

    @Override
    public StatementStatistics statistics() {
        return statistics;
    }

    /** Returns the number of client and peer sessions, including those that are still logging in. */
    public int sessionCount() {
        return sessions.all().size();
    }

    @Override
    public void close() {
        registration.close();
        outcomes.close();
        super.close();
        authExecutor.shutdownNow();
    }
}
