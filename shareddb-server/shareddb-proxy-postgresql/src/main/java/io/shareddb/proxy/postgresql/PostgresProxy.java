package io.shareddb.proxy.postgresql;

import io.netty.channel.Channel;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.proxy.AdminClient;
import io.shareddb.proxy.ClientEndpoint;
import io.shareddb.proxy.InitialLoader;
import io.shareddb.proxy.NodeProxy;
import io.shareddb.proxy.ProxyHost;
import io.shareddb.proxy.SessionMonitor;
import io.shareddb.proxy.Topology;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.endpoint.AbstractEndpoint;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.endpoint.SessionTable;
import io.shareddb.proxy.postgresql.admin.PostgresAdminClient;
import io.shareddb.proxy.postgresql.admin.PostgresInitialLoader;
import io.shareddb.proxy.postgresql.admin.RolePasswords;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.postgresql.session.StateKind;
import io.shareddb.proxy.stats.StatementStatistics;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The PostgreSQL proxy of a node. Thread-safe. */
final class PostgresProxy extends AbstractEndpoint<SessionTable<ClientConnection>> implements NodeProxy {
    private static final int IDLE_CHECK_SECONDS = 2;
    private static final List<String> PIN_LABELS = Arrays.stream(StateKind.values())
            .filter(StateKind::pins)
            .map(StateKind::label)
            .toList();

    private final ProxyNode node;
    private final Topology.Registration registration;

    PostgresProxy(ProxyConfig initial, WireProtocol.LoginPolicy logins, ProxyHost host) {
        super(State.create(initial, PIN_LABELS, SessionTable::new));
        this.node = ProxyNode.create(currentConfig::get, logins, host, metrics(), loops().next());
        this.registration = host.onChange(role -> {
            node.roleChanged();
            sessions.forEach(ClientConnection::roleChanged);
        });
        var _ = loops().scheduleAtFixedRate(
                        () -> sessions.forEach(connection -> connection.checkIdle(System.nanoTime(), false)),
                        IDLE_CHECK_SECONDS,
                        IDLE_CHECK_SECONDS,
                        TimeUnit.SECONDS);
    }

    @Override
    protected void accept(Channel channel, Origin origin) {
        ClientConnection.accept(node, sessions, channel, origin);
    }

    @Override
    public SessionMonitor monitor() {
        return new PostgresSessionMonitor(sessions, node.roles());
    }

    @Override
    public StatementStatistics statistics() {
        return node.statistics();
    }

    @Override
    public ClientEndpoint endpoint() {
        return this;
    }

    @Override
    public Optional<LoginProblem> loginProblem() {
        return node.roles().isLockedOut() ? Optional.of(LoginProblem.NO_USABLE_ACCOUNT) : Optional.empty();
    }

    @Override
    public boolean resetPassword(EngineProcess engine, String account, String password) {
        return RolePasswords.reset(PostgresServer.of(engine), account, password);
    }

    @Override
    public InitialLoader initialLoader() {
        return new PostgresInitialLoader(apiAddress(), node.api());
    }

    @Override
    public AdminClient newAdminClient(AdminClient.NodeNames names) {
        return new PostgresAdminClient(apiAddress(), node.api(), names, node.host());
    }

    @Override
    public void close() {
        registration.close();
        super.close();
        node.close();
    }
}
