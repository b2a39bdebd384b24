package io.shareddb.engine.mysql;

import com.mysql.cj.jdbc.MysqlDataSource;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.SQLExceptionOverride;
import io.netty.util.NetUtil;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.mysql.flavor.DataSourceFactory;
import io.shareddb.engine.mysql.flavor.EngineTls;
import io.shareddb.engine.mysql.flavor.InternalSessions;
import io.shareddb.log.io.DaemonThreads;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;

/** Creates the small Connector/J connection pools with which an operator administers its engine. Immutable. */
public final class AdminPoolFactory implements DataSourceFactory {
    private static final int MAX_CONNECTIONS = 8; // The account guard and the owner lease each hold one connection.
    private static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration KEEPALIVE_INTERVAL = Duration.ofMinutes(2);

    /**
     * Limits the size of a response, because clients control the length of DDL text and the driver copies a response
     * several times. Table rows are not read through these connections.
     */
    private static final long MAX_PACKET_BYTES = Math.min(Runtime.getRuntime().maxMemory() / 12, 256 << 20);

    private final UnaryOperator<String> sslModeOfHost;

    /** Creates a factory for engines on this machine that the operator manages, and which therefore need no TLS. */
    public AdminPoolFactory() {
        this(host -> "DISABLED");
    }

    private AdminPoolFactory(UnaryOperator<String> sslModeOfHost) {
        this.sslModeOfHost = sslModeOfHost;
    }

    /** Returns a factory whose connections follow the rules of {@link EngineTls}. */
    public static AdminPoolFactory forExternalEngines() {
        return new AdminPoolFactory(EngineTls::sslMode);
    }

    @Override
    public Connections open(String host, int port, Credentials account) {
        return new Pool(ClosablePool.open(configure(host, port, account)));
    }

    @Override
    public Connections reserve(String host, int port, Credentials account) {
        HikariConfig config = configure(host, port, account);
        config.setMinimumIdle(MAX_CONNECTIONS);
        config.setIdleTimeout(0);
        config.setMaxLifetime(0);
        config.setKeepaliveTime(KEEPALIVE_INTERVAL.toMillis());
        return new Pool(ClosablePool.open(config));
    }

    private HikariConfig configure(String host, int port, Credentials account) {
        HikariConfig config = new HikariConfig();
        config.setPoolName("administration-" + port);
        config.setDataSource(createDataSource(host, port, account));
        config.setConnectionInitSql(InternalSessions.SETUP);
        config.setMaximumPoolSize(MAX_CONNECTIONS);
        config.setMinimumIdle(0);
        config.setIdleTimeout(IDLE_TIMEOUT.toMillis());
        config.setConnectionTimeout(CONNECTION_TIMEOUT.toMillis());
        config.setInitializationFailTimeout(-1); // The engine may not be running yet.
        config.setThreadFactory(DaemonThreads.factory("administration-" + port));
        return config;
    }

    /**
     * Creates the underlying data source. With a JDBC URL instead, HikariCP would set the login timeout of
     * {@code DriverManager} for the whole JVM.
     */
    private DataSource createDataSource(String host, int port, Credentials account) {
        MysqlDataSource source = new EngineDataSource();
        source.setUrl("jdbc:mysql://" + NetUtil.toSocketAddressString(host, port) + "/"
                + "?sslMode=" + sslModeOfHost.apply(host) + "&allowPublicKeyRetrieval=true&connectTimeout=3000"
                // Connector/J would request MySQL's default collation, which older versions of MariaDB lack.
                + "&connectionCollation=utf8mb4_general_ci"
                // These variables also cover the driver's own queries.
                + "&sessionVariables=" + InternalSessions.NO_LIMITS.replace(" ", "")
                + "&socketFactory=" + EngineSocketFactory.class.getName()
                + "&socketTimeout=" + CONNECTION_TIMEOUT.toMillis() + "&maxAllowedPacket=" + MAX_PACKET_BYTES);
        source.setUser(account.user());
        source.setPassword(account.password());
        return source;
    }

    private record Pool(HikariDataSource pool) implements Connections {
        @Override
        public DataSource dataSource() {
            return pool;
        }

        @Override
        public void close() {
            pool.close();
        }
    }

    /**
     * A pool that can be closed while its connections are in use. HikariCP aborts such connections and then throws a
     * {@code NullPointerException} when their users close them. This pool throws an {@link SQLException} instead, as
     * for a lost engine. It also evicts an aborted connection at once. HikariCP would reuse that connection until it
     * fails, and then log a stack trace.
     */
    private static final class ClosablePool extends HikariDataSource {
        private final AtomicBoolean closing;

        private ClosablePool(HikariConfig config, AtomicBoolean closing) {
            super(config);
            this.closing = closing;
        }

        static ClosablePool open(HikariConfig config) {
            AtomicBoolean closing = new AtomicBoolean();
            config.setExceptionOverride(new QuietWhenClosing(closing));
            return new ClosablePool(config, closing);
        }

        @Override
        public void close() {
            closing.set(true);
            super.close();
        }

        @Override
        public Connection getConnection() throws SQLException {
            Connection pooled = super.getConnection();
            AtomicBoolean evicted = new AtomicBoolean();
            return (Connection) Proxy.newProxyInstance(
                    AdminPoolFactory.class.getClassLoader(),
                    new Class<?>[] {Connection.class},
                    (proxy, method, arguments) -> switch (method.getName()) {
                        case "abort" -> {
                            if (evicted.compareAndSet(false, true)) {
                                var _ = invoke(pooled, method, arguments);
                                evictConnection(pooled);
                            }
                            yield null;
                        }
                        case "close" -> evicted.get() ? null : invoke(pooled, method, arguments);
                        default -> invoke(pooled, method, arguments);
                    });
        }

        private Object invoke(Connection pooled, Method method, Object[] arguments) throws Throwable {
            try {
                return method.invoke(pooled, arguments);
            } catch (InvocationTargetException e) {
                if (isClosed() && e.getCause() instanceof RuntimeException cause) {
                    throw new SQLNonTransientConnectionException("the connection pool was closed", "08003", cause);
                }
                throw Objects.requireNonNullElse(e.getCause(), e);
            }
        }
    }

    /** Keeps HikariCP from logging the failures of the connections that a closing pool has aborted. */
    private record QuietWhenClosing(AtomicBoolean closing) implements SQLExceptionOverride {
        @java.lang.Override
        public SQLExceptionOverride.Override adjudicate(SQLException failure) {
            return closing.get()
                    ? SQLExceptionOverride.Override.DO_NOT_EVICT
                    : SQLExceptionOverride.Override.CONTINUE_EVICT;
        }
    }

    /** Applies the URL's socket timeout to the login only, because statements may take hours. */
    private static final class EngineDataSource extends MysqlDataSource {
        private static final long serialVersionUID = 1;

        /**
         * Returns the number of seconds that HikariCP waits for pending connections when it closes. The superclass
         * returns 0.
         */
        @Override
        public int getLoginTimeout() {
            return (int) CONNECTION_TIMEOUT.toSeconds();
        }

        @Override
        public Connection getConnection(String user, String password) throws SQLException {
            Connection connection = super.getConnection(user, password);
            connection.setNetworkTimeout(Runnable::run, 0);
            return connection;
        }
    }
}
