package io.shareddb.proxy.postgresql.admin;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.DatabaseAccounts;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.metadata.MetadataStore;
import io.shareddb.engine.postgresql.metadata.PostgresMetadata;
import io.shareddb.engine.postgresql.query.PostgresDialect;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.server.PostgresSessions.Author;
import io.shareddb.engine.sql.JdbcMetadataStore;
import io.shareddb.engine.sql.SqlDialect;
import io.shareddb.engine.sql.SqlSession;
import io.shareddb.proxy.AdminClient;
import io.shareddb.proxy.ProxyHost;
import io.shareddb.proxy.admin.DriverSession;
import io.shareddb.proxy.admin.SessionLimiter;
import io.shareddb.proxy.core.ApiLogin;
import io.shareddb.proxy.postgresql.auth.Login;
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
                (caller, options) -> openTrusted(
                        PostgresServer.METADATA_ROLE,
                        caller,
                        options.on(PostgresServer.METADATA_DATABASE),
                        Author.NODE),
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
        return open(caller, options, Author.NODE);
    }

    @Override
    public SqlSession open(InetSocketAddress server, Caller caller, Options options) throws SQLException {
        return open(new LocalConnector(server), caller, accountOf(caller), Map.of(), options, Author.USER);
    }

    private SqlSession open(Caller caller, Options options, Author author) throws SQLException {
        return caller.login() == null
                ? openTrusted(roleOf(caller.scope()), caller, options, author)
                : open(proxy, caller, accountOf(caller), proxySettings(caller, options), options, author);
    }

    private SqlSession open(
            LocalConnector server,
            Caller caller,
            Credentials account,
            Map<String, String> settings,
            Options options,
            Author author)
            throws SQLException {
        return sessions.open(caller, options.timeout(), allowance -> {
            MeteredStreams streams = new MeteredStreams(new ResponseMeter(allowance));
            Map<String, String> parameters = new HashMap<>(settings);
            if (author == Author.USER && server.equals(proxy)) {
                parameters.put(ApiLogin.USER_SQL_ATTRIBUTE, "1");
            }
            Properties properties = LocalConnector.properties(account, parameters);
            MeteredSocketFactory.install(properties, streams);
            PGProperty.DEFAULT_ROW_FETCH_SIZE.set(properties, 1); // The first row determines the next fetch size.
            Connection connection = server.connect(options.database(), properties, author);
            return new Session(connection, options.write(), streams, nodeNames);
        });
    }

    @Override
    public SqlSession openForQuery(Caller caller, Options options) throws SQLException {
        return open(caller, options, Author.USER);
    }

    @Override
    public SqlSession openAs(String account, Caller caller, Options options) throws SQLException {
        Map<String, String> settings = proxySettings(caller, options);
        // A policy would select the rows of the wrong role. With this setting, the engine reports an error instead.
        settings.putAll(Map.of(Login.TRUSTED, "", "row_security", "off"));
        return open(proxy, caller, new Credentials(account, ""), settings, options, Author.NODE);
    }

    private SqlSession openTrusted(String role, Caller caller, Options options, Author author) throws SQLException {
        Map<String, String> settings = proxySettings(caller, options);
        settings.put(Login.TRUSTED, "");
        return open(proxy, caller, new Credentials(role, ""), settings, options, author);
    }

    private static String roleOf(Scope scope) throws SQLException {
        return switch (scope) {
            case ADMIN -> PostgresServer.CLUSTER_ROLE;
            case WRITE, OPERATE -> PostgresServer.WRITE_ROLE;
            case READ -> PostgresServer.READ_ROLE;
            case NONE, SECRETS, ACCOUNT ->
                throw new SQLException("the scope " + scope.label() + " allows no SQL", "42501");
        };
    }

    private static Credentials accountOf(Caller caller) throws SQLException {
        Caller.Login account = caller.login();
        if (account == null || account.user().isEmpty() || account.password().isEmpty()) {
            throw new SQLException("password authentication failed for user \"" + account + "\"", "28P01");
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

    private record Session(Connection connection, boolean writable, MeteredStreams streams, NodeNames nodeNames)
            implements DriverSession {
        /** Makes a read-only session one read-only transaction that is never committed. */
        @Override
        public void initialize() throws SQLException {
            connection.setReadOnly(!writable);
            connection.setAutoCommit(writable);
        }

        @Override
        public boolean next(ResultSet rows) throws SQLException {
            return streams.next(rows);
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
