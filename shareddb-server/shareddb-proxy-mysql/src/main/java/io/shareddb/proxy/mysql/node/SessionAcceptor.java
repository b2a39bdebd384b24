package io.shareddb.proxy.mysql.node;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.shareddb.engine.role.RoleView;
import io.shareddb.proxy.CommitGate;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.continuity.OutcomeResolver;
import io.shareddb.proxy.core.NodeMemory;
import io.shareddb.proxy.core.PoisonQueryGuard;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.mysql.auth.Authentication;
import io.shareddb.proxy.mysql.backend.BackendPool;
import io.shareddb.proxy.mysql.backend.EngineConnector;
import io.shareddb.proxy.mysql.client.AppliedWatermark;
import io.shareddb.proxy.mysql.client.IdleReaper;
import io.shareddb.proxy.mysql.client.OneShotQueries;
import io.shareddb.proxy.mysql.client.ProxyNode;
import io.shareddb.proxy.mysql.client.SessionHandle;
import io.shareddb.proxy.mysql.client.SessionRegistry;
import io.shareddb.proxy.mysql.execution.CommandExecutor;
import io.shareddb.proxy.mysql.session.ProxySession;
import io.shareddb.proxy.mysql.sql.StatementDigest;
import io.shareddb.proxy.stats.StatementStatistics;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Starts the sessions of one proxy, and holds the objects that they share. It owns no port and no thread, so a test can
 * run it on embedded channels. Thread-safe.
 */
public final class SessionAcceptor {
    private static final int MAX_DIGESTS = 1_000;

    private final ProxyNode node;
    private final SessionRegistry sessions;
    private final Authentication auth;
    private final BackendPool pool;
    private final AppliedWatermark watermark;
    private final IdleReaper idleReaper;
    private final StatementStatistics statistics =
            new StatementStatistics(MAX_DIGESTS, StatementDigest::of, System::currentTimeMillis);
    private final NodeMemory memory = new NodeMemory(Runtime.getRuntime().maxMemory());
    private final ProxySession.Factory sessionFactory;

    /**
     * Creates an acceptor without sessions.
     *
     * @param checkExecutor checks long statements outside the event loops
     */
    public SessionAcceptor(
            ProxyNode node,
            SessionRegistry sessions,
            Authentication auth,
            CommitGate gate,
            OutcomeResolver outcomes,
            EngineConnector connector,
            Executor checkExecutor) {
        ProxyConfig.Timeouts timeouts = node.config().timeouts();
        this.node = node;
        this.sessions = sessions;
        this.auth = auth;
        this.pool = new BackendPool(
                Collections.min(List.of(timeouts.engineIdle(), IdleReaper.SHORTAGE_DELAY))
                        .dividedBy(2),
                node.metrics(),
                node.access(),
                node.engine(),
                connector,
                node.nanoTime());
        this.watermark = new AppliedWatermark(node.cluster().history(), timeouts.ownWriteWait());
        this.idleReaper = new IdleReaper(node.config(), sessions, pool);
        CommandExecutor.Shared shared = new CommandExecutor.Shared(
                gate,
                watermark,
                pool,
                idleReaper,
                connector,
                new OneShotQueries(node, connector),
                new PoisonQueryGuard(node.nanoTime()),
                outcomes,
                statistics,
                memory,
                checkExecutor);
        this.sessionFactory = new ProxySession.Factory(node, auth, sessions, shared);
    }

    /** Starts the periodic check of the idle timeouts, which runs until {@code loops} shuts down. */
    void startIdleChecks(EventLoopGroup loops) {
        idleReaper.start(loops);
    }

    /** Starts a session for a new connection or stream. Must be called on the channel's event loop. */
    public void accept(Channel channel, Origin port) {
        new HandshakeHandler(node, auth, sessions, memory, sessionFactory, port).accept(channel);
    }

    /** Passes a change of the node's role or of the leader to the pool and to all sessions. */
    public void roleChanged(RoleView view) {
        pool.clear();
        node.engine().onGlobalsChanged(); // The engine may have restarted.
        if (!view.writable()) {
            // Reads must see the commits that this node acknowledged as leader.
            watermark.recordSeen(node.cluster().history().committedSeq());
        }
        if (!view.readable()) {
            watermark.engineLost();
        }
        sessions.forEach(SessionHandle::roleChanged);
    }

    StatementStatistics statistics() {
        return statistics;
    }
}
