package io.shareddb.proxy.mysql.node;

import io.netty.channel.Channel;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.ReadEviction;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.restore.MySqlRestoreEngine;
import io.shareddb.log.io.WorkerPools;
import io.shareddb.protocol.auth.AuthWorker;
import io.shareddb.proxy.CommitGate;
import io.shareddb.proxy.SessionMonitor;
import io.shareddb.proxy.Topology;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.continuity.OutcomeResolver;
import io.shareddb.proxy.core.ApiLogin;
import io.shareddb.proxy.core.FailedLogins;
import io.shareddb.proxy.endpoint.AbstractEndpoint;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.Authentication;
import io.shareddb.proxy.mysql.backend.BackendConnector;
import io.shareddb.proxy.mysql.backend.EngineConnector;
import io.shareddb.proxy.mysql.client.ProxyNode;
import io.shareddb.proxy.mysql.client.SessionRegistry;
import io.shareddb.proxy.mysql.cluster.ClusterAccess;
import io.shareddb.proxy.mysql.cluster.EngineCache;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.stats.StatementStatistics;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;

/** The MySQL endpoint of a node or of an embedded proxy. Thread-safe. */
public final class MySqlEndpoint extends AbstractEndpoint<SessionRegistry> {
    private final ProxyNode node;
    private final Authentication auth;
    private final OutcomeResolver outcomes;
    private final SessionAcceptor acceptor;
    private final ExecutorService authExecutor = WorkerPools.create(1, 1000, "proxy-auth");
    private final Topology.Registration registration;

    MySqlEndpoint(
            ProxyConfig initial, ClusterAccess cluster, CommitGate gate, Accounts accounts, FailedLogins failedLogins) {
        super(State.create(initial, StateKind.pinLabels(), SessionRegistry::new));
        SecureRandom random = new SecureRandom();
        this.node = new ProxyNode(currentConfig::get, cluster, new EngineCache(cluster), metrics(), System::nanoTime);
        this.auth = new Authentication(
                accounts, ApiLogin.create(random), failedLogins, new AuthWorker(authExecutor), random);
        this.outcomes = new OutcomeResolver(node.cluster());
        this.acceptor = new SessionAcceptor(
                node,
                sessions,
                auth,
                gate,
                outcomes,
                new EngineConnector(BackendConnector.Dialer.SOCKETS),
                // One thread bounds the heap usage of checks, and the budget for long statements bounds the queue.
                WorkerPools.create(1, WorkerPools.UNBOUNDED, "proxy-check"));
        acceptor.startIdleChecks(loops());
        this.registration = node.cluster().onChange(acceptor::roleChanged);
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
        acceptor.accept(channel, port);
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
        return acceptor.statistics();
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

    /** Reports a change of global variables that no session of this proxy has made. */
    public void onGlobalsChanged() {
        node.engine().onGlobalsChanged();
    }
}
