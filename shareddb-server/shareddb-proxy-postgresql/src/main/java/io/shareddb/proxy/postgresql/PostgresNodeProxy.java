package io.shareddb.proxy.postgresql;

import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.spi.EngineAccount;
import io.shareddb.log.history.LogHistory;
import io.shareddb.proxy.AdminClient;
import io.shareddb.proxy.ClientEndpoint;
import io.shareddb.proxy.InitialLoader;
import io.shareddb.proxy.NodeProxy;
import io.shareddb.proxy.ProxyHost;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.postgresql.admin.PostgresAdminClient;
import io.shareddb.proxy.postgresql.admin.PostgresInitialLoader;
import io.shareddb.proxy.postgresql.admin.RolePasswords;
import java.util.List;
import java.util.Optional;

/** Adds the engine's roles and the management API's client to a {@link PostgresProxy}. Thread-safe. */
final class PostgresNodeProxy implements NodeProxy {
    private final ProxyHost node;
    private final PostgresProxy proxy;

    PostgresNodeProxy(ProxyConfig config, WireProtocol.LoginPolicy logins, ProxyHost node) {
        this.node = node;
        this.proxy = new PostgresProxy(config, logins, node);
    }

    @Override
    public ClientEndpoint endpoint() {
        return proxy;
    }

    @Override
    public void observe(LogHistory history) {
        // The WAL has no statements from which the proxy could learn.
    }

    @Override
    public Optional<LoginProblem> loginProblem() {
        return proxy.roles().isLockedOut() ? Optional.of(LoginProblem.NO_USABLE_ACCOUNT) : Optional.empty();
    }

    @Override
    public List<EngineAccount> findAccounts(String user) {
        return List.of(); // The proxies ask the leader's proxy.
    }

    @Override
    public boolean resetPassword(EngineProcess engine, String account, String password) {
        return RolePasswords.reset(PostgresServer.of(engine), account, password);
    }

    @Override
    public InitialLoader initialLoader() {
        return new PostgresInitialLoader(proxy.apiAddress(), proxy.apiLogin());
    }

    @Override
    public AdminClient newAdminClient(AdminClient.NodeNames names) {
        return new PostgresAdminClient(proxy.apiAddress(), proxy.apiLogin(), names, node);
    }

    @Override
    public void close() {
        proxy.close();
    }
}
