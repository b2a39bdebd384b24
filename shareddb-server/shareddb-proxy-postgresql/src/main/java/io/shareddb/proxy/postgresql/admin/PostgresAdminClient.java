package io.shareddb.proxy.postgresql.admin;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.DatabaseAccounts;
import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.metadata.MetadataStore;
import io.shareddb.engine.postgresql.metadata.PostgresMetadata;
import io.shareddb.engine.postgresql.query.PostgresDialect;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.sql.JdbcMetadataStore;
import io.shareddb.engine.sql.SqlDialect;
import io.shareddb.engine.sql.SqlSession;
import io.shareddb.proxy.AdminClient;
import io.shareddb.proxy.ProxyHost;
import io.shareddb.proxy.admin.DriverSession;
import io.shareddb.proxy.admin.SessionLimiter;
import io.shareddb.proxy.core.ApiLogin;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.postgresql.PGConnection;
import org.postgresql.PGProperty;

/** Opens JDBC sessions through this node's own PostgreSQL client port. Thread-safe. */
public final class PostgresAdminClient implements AdminClient {

    private final LocalConnector proxy;
    private final ApiLogin login;
    private final NodeNames nodeNames;
    private final RoleAccounts accounts;
    private final SessionLimiter sessions = new SessionLimiter();

    /**
     * Creates the client without opening a connection.
     *
     * @param endpoint the address on which the proxy listens
     */
    public PostgresAdminClient(InetSocketAddress endpoint, ApiLogin login, NodeNames nodeNames, ProxyHost host) {
        this.proxy = new LocalConnector(endpoint);
        this.login = login;
        this.nodeNames = nodeNames;
        this.accounts = new RoleAccounts(this, host);
    }

    @Override
    public MetadataStore newMetadataStore() {

        return new JdbcMetadataStore(
                (caller, options) -> open(
                        proxy,
                        LocalConnector.METADATA,
                        PostgresServer.METADATA_DATABASE,
                        proxySettings(caller, options),
                        options),
                new PostgresMetadata());
    }

    @Override
    public DatabaseAccounts accounts() {
        accounts.start();
        return accounts;
    }

    @Override
    public SqlDialect dialect() {
        return new PostgresDialect();
    }

    @Override
    public RestoreEngine.ProxyLogin clusterLogin() {
        return new RestoreEngine.ProxyLogin(
                proxy.address(), LocalConnector.CLUSTER, login.attributes(Caller.CLUSTER.address(), false));
    }

    @Override
    public SqlSession open(Caller caller, Options options) throws SQLException {
        Caller.Login account = caller.login();
        // With the API's key, the proxy would admit an internal role whatever the password is.
        if (account != null
                && (account.user().startsWith("shareddb_")
                        || account.user().isEmpty()
                        || account.password().isEmpty())) {
            throw new SQLException("password authentication failed for user \"" + account.user() + "\"", "28P01");
        }
        return open(proxy, accountOf(caller), options.database(), proxySettings(caller, options), options);
    }

    @Override
    public SqlSession open(InetSocketAddress server, Caller caller, Options options) throws SQLException {
        return open(new LocalConnector(server), accountOf(caller), options.database(), Map.of(), options);
    }

    private SqlSession open(
            LocalConnector server, Credentials account, String database, Map<String, String> settings, Options options)
            throws SQLException {
        return sessions.open(options.timeout(), allowance -> {
            ResponseMeter meter = new ResponseMeter(allowance);
            Properties properties = LocalConnector.properties(account, settings);
            MeteredSocketFactory.install(properties, meter);
            PGProperty.DEFAULT_ROW_FETCH_SIZE.set(properties, 1); // The first row determines the next fetch size.
            return new Session(server.connect(database, properties), options.write(), meter, nodeNames);
        });
    }

    private static Credentials accountOf(Caller caller) {
        Caller.Login account = caller.login();
        if (account == null) {
            return LocalConnector.CLUSTER;
        }

        return new Credentials(account.user(), account.password());
    }

    private Map<String, String> proxySettings(Caller caller, Options options) {
        Map<String, String> settings = new HashMap<>(login.attributes(caller.address(), !options.write()));
        if (!options.consistency().isEmpty()) {
            settings.put("shareddb.consistency", options.consistency());
        }
        return settings;
    }

    @Override
    public void close() {
        accounts.close();
        sessions.close();
    }

    private record Session(Connection connection, boolean writable, ResponseMeter meter, NodeNames nodeNames)
            implements DriverSession {
        /** Makes a read-only session one read-only transaction that is never committed. */
        @Override
        public void initialize() throws SQLException {
            connection.setReadOnly(!writable);
            connection.setAutoCommit(writable);
        }

        @Override
        public boolean next(ResultSet rows) throws SQLException {
            rows.setFetchSize(meter.fetchSize());
            return rows.next();
        }

        @Override
        public SqlSession.Origin origin() throws SQLException {
            Map<String, String> reported = connection.unwrap(PGConnection.class).getParameterStatuses();
            return nodeNames.origin(
                    "leader".equals(reported.get("shareddb.served_by")), reported.getOrDefault("shareddb.seq", "0"));
        }

        @Override
        public void cancel() throws SQLException {
            connection.unwrap(PGConnection.class).cancelQuery();
        }
    }
}
