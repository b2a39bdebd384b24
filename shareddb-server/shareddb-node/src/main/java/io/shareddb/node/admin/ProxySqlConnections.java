package io.shareddb.node.admin;

import com.mysql.cj.jdbc.Driver;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.query.SqlConnections;
import io.shareddb.api.admin.query.SqlSession;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.flavor.InternalSessions;
import io.shareddb.proxy.mysql.auth.ApiLogin;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.xnio.Options;

/**
 * Sessions at this node's own MySQL endpoint, so that rights, routing, consistency and the rules for statements are
 * those of every client. Callers without an account work as the cluster itself. Thread-safe.
 */
public final class ProxySqlConnections implements SqlConnections, AutoCloseable {
    private static final int MAX_SESSIONS = 10; // fewer than the threads of the HTTP server, which has more to answer
    private static final int PATIENCE_SECONDS = 5;
    private static final int WATCH_THREADS = 2;

    private final InetSocketAddress endpoint;
    private final ApiLogin login;
    private final Naming naming;
    private final Driver driver;
    private final Semaphore free = new Semaphore(MAX_SESSIONS);
    private final Semaphore largeRows = new Semaphore(1, true);
    private final ScheduledThreadPoolExecutor watch =
            new ScheduledThreadPoolExecutor(WATCH_THREADS, new DefaultThreadFactory("api-statements", true));

    /** How nodes are called. Thread-safe, does not block. */
    public interface Naming {
        /** This node. */
        String own();

        /** The leader; empty while none is known. */
        String leader();

        boolean leads();
    }

    /**
     * Connects to nobody yet.
     *
     * @param endpoint where the proxy listens
     * @param login lets the API in there
     */
    public ProxySqlConnections(InetSocketAddress endpoint, ApiLogin login, Naming naming) {
        InetAddress bound = endpoint.getAddress();
        this.endpoint = new InetSocketAddress(
                bound.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound, endpoint.getPort());
        this.login = login;
        this.naming = naming;
        watch.setRemoveOnCancelPolicy(true);
        try {
            driver = new Driver();
        } catch (SQLException e) {
            throw new IllegalStateException("the driver cannot be used: " + e.getMessage(), e);
        }
    }

    /** A session of the cluster itself, for rows of any size. It does not count toward the limit of sessions. */
    public BulkConnection openBulk() throws IOException {
        return BulkConnection.open(
                endpoint, new Credentials(ApiLogin.CLUSTER, login.key()), login.attributes("127.0.0.1", false));
    }

    @Override
    public SqlSession open(Caller caller, Options options) throws SQLException {
        return open(endpoint, caller, options);
    }

    /** The same at another server of this machine, which cannot tell the origin of results. */
    public SqlSession open(InetSocketAddress server, Caller caller, Options options) throws SQLException {
        return open(server, caller, options, login.attributes(caller.address(), !options.write()));
    }

    @Override
    public SqlSession openForReplay(Caller caller, Options options) throws SQLException {
        Map<String, String> attributes = new HashMap<>(login.attributes(caller.address(), !options.write()));
        attributes.put(ApiLogin.REPLAY_ATTRIBUTE, "1");
        return open(endpoint, caller, options, attributes);
    }

    private SqlSession open(InetSocketAddress server, Caller caller, Options options, Map<String, String> attributes)
            throws SQLException {
        try {
            if (!free.tryAcquire(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                throw new ProblemException(Problem.busy(
                        "the management API is already executing its maximum of " + MAX_SESSIONS + " statements"));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ProblemException(Problem.unavailable("this node is stopping"));
        }
        try {
            Connection connection = connect(server, caller, options.database(), attributes);
            LargeRowGuard guard = LargeRowGuard.install(connection, largeRows);
            Callable<Connection> another = () -> connect(server, caller, "", login.attributes(caller.address(), false));
            return new ProxySqlSession(connection, naming, options, watch, another, () -> {
                guard.release();
                free.release();
            });
        } catch (SQLException | RuntimeException e) {
            free.release();
            throw e;
        }
    }

    private Connection connect(InetSocketAddress server, Caller caller, String database, Map<String, String> attributes)
            throws SQLException {
        String url = "jdbc:mysql://" + NetUtil.toSocketAddressString(server) + "/";
        Properties properties = new Properties();
        Caller.Login account = caller.login();
        properties.setProperty("user", account == null ? ApiLogin.CLUSTER : account.user());
        properties.setProperty("password", account == null ? login.key() : account.password());
        properties.setProperty("dbname", database);
        properties.setProperty(
                "connectionAttributes",
                attributes.entrySet().stream()
                        .map(attribute -> attribute.getKey() + ":" + attribute.getValue())
                        .collect(Collectors.joining(",")));
        // Within this process: no TLS, which costs a CPU-bound handshake.
        properties.setProperty("sslMode", "DISABLED");
        properties.setProperty("allowPublicKeyRetrieval", "true");
        // The answer to a wrong password takes up to five seconds.
        properties.setProperty("connectTimeout", "10000");
        properties.setProperty("connectionCollation", "utf8mb4_general_ci"); // which all engines have
        properties.setProperty("characterSetResults", "UTF-8"); // otherwise each column comes in its own character set
        properties.setProperty(
                "sessionVariables",
                InternalSessions.NO_LIMITS.replace(" ", "") + ",max_sort_length=16384,sort_buffer_size=2097152");
        // Statements reach the engine as they are, and values come as the engine writes them, row by row.
        properties.setProperty("defaultFetchSize", String.valueOf(Integer.MIN_VALUE));
        properties.setProperty("netTimeoutForStreamingResults", "0"); // a statement more before each one
        properties.setProperty("enableEscapeProcessing", "false");
        properties.setProperty("processEscapeCodesForPrepStmts", "false");
        // Otherwise the driver refuses writes in a read-only session by itself, without an error number.
        properties.setProperty("readOnlyPropagatesToServer", "false");
        properties.setProperty("tinyInt1isBit", "false");
        properties.setProperty("yearIsDateType", "false");
        Connection connection = driver.connect(url, properties);
        if (connection == null) {
            throw new SQLException("the driver does not accept " + url);
        }
        return connection;
    }

    @Override
    public void close() {
        watch.shutdownNow();
    }
}
