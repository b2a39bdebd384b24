package io.shareddb.proxy.mysql.node;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.mysql.admin.AccountReader;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.spi.AccountLimits;
import io.shareddb.engine.spi.EngineAccount;
import io.shareddb.log.history.LogHistory;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.proxy.AdminClient;
import io.shareddb.proxy.ClientEndpoint;
import io.shareddb.proxy.InitialLoader;
import io.shareddb.proxy.NodeProxy;
import io.shareddb.proxy.ProxyHost;
import io.shareddb.proxy.WireProtocol.LoginPolicy;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.mysql.accounts.EngineAccounts;
import io.shareddb.proxy.mysql.accounts.LeaderOnlyAccounts;
import io.shareddb.proxy.mysql.accounts.LoginCheck;
import io.shareddb.proxy.mysql.accounts.PasswordReset;
import io.shareddb.proxy.mysql.admin.MySqlAdminClient;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Assembles a {@link MySqlEndpoint} with the accounts of its node's engine. Thread-safe. */
final class MySqlNodeProxy implements NodeProxy {
    private final HostedClusterAccess cluster;
    private final EngineAccounts accounts;
    private final LoginCheck loginCheck;
    private final MySqlEndpoint proxy;

    MySqlNodeProxy(ProxyConfig config, LoginPolicy logins, ProxyHost host) {
        cluster = new HostedClusterAccess(host);
        accounts = new EngineAccounts(logins.admitsUser(), cluster::accounts, user -> findOnPeers(host, user), cluster);
        host.onChange(role -> accounts.engineChanged());
        proxy = MySqlEndpoint.create(
                config,
                cluster,
                host,
                logins.leaderOnly()
                        ? new LeaderOnlyAccounts(accounts, () -> host.role().writable(), host::leaderEndpoint)
                        : accounts);
        loginCheck = new LoginCheck(
                logins.admitsUser(), logins.allowsRemoteClients(), cluster::accounts, cluster::accountsSeq);
    }

    private static List<AccountReader.Account> findOnPeers(ProxyHost host, String user) throws IOException {
        return host.findAccountsOnPeers(user).stream()
                .map(found -> new AccountReader.Account(
                        found.user(),
                        found.host(),
                        found.method(),
                        Bytes.hex(found.stored()),
                        found.locked(),
                        Objects.requireNonNullElse(found.limits(), AccountLimits.NONE)))
                .toList();
    }

    @Override
    public ClientEndpoint endpoint() {
        return proxy;
    }

    @Override
    public void observe(LogHistory history) {
        cluster.observe(history);
    }

    @Override
    public void onEngineSettingsChanged() {
        proxy.onGlobalsChanged();
    }

    @Override
    public Optional<LoginProblem> loginProblem() {
        return loginCheck.problem();
    }

    @Override
    public List<EngineAccount> findAccounts(String user) {
        EngineAccounts.Source source =
                cluster.accounts().orElseThrow(() -> new EngineException("this node's engine is not running"));
        try (Connection connection = source.administration().getConnection()) {
            return EngineAccounts.read(connection, source, user).stream()
                    .map(found -> new EngineAccount(
                            found.user(),
                            found.host(),
                            found.method(),
                            found.passwordHash().toHex(),
                            found.locked(),
                            found.limits()))
                    .toList();
        } catch (SQLException e) {
            throw new EngineException("accounts cannot be read: " + e.getMessage(), e);
        }
    }

    @Override
    public boolean resetPassword(EngineProcess engine, String account, String password) {
        return PasswordReset.apply(MySqlProcess.of(engine), account, password);
    }

    @Override
    public InitialLoader initialLoader() {
        return new MySqlInitialLoader(proxy.apiAddress(), proxy.apiLogin());
    }

    @Override
    public AdminClient newAdminClient(AdminClient.NodeNames names) {
        return new MySqlAdminClient(proxy.apiAddress(), proxy.apiLogin(), names, cluster::accountsSeq);
    }

    @Override
    public void close() {
        proxy.close();
        loginCheck.close();
        accounts.close();
    }
}
