package io.shareddb.server;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.shareddb.replication.engine.Credentials;
import io.shareddb.replication.engine.DataSourceFactory;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;

/** Small pools of Connector/J connections, with which operators administer their engines. Stateless. */
final class AdministrationPool implements DataSourceFactory {
    private static final int MAX_CONNECTIONS = 7; // one of them is kept to look after the account
    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final Duration IDLE = Duration.ofSeconds(30);

    /** Clients choose the length of definitions, and the driver copies an answer several times. Rows come otherwise. */
    private static final long MAX_PACKET_BYTES = Math.min(Runtime.getRuntime().maxMemory() / 12, 256 << 20);

    @Override
    public Connections open(String host, int port, Credentials account) {
        HikariConfig config = new HikariConfig();
        config.setPoolName("administration-" + port);
        config.setJdbcUrl("jdbc:mysql://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port + "/");
        config.setUsername(account.user());
        config.setPassword(account.password());
        config.setMaximumPoolSize(MAX_CONNECTIONS);
        config.setMinimumIdle(0);
        config.setIdleTimeout(IDLE.toMillis());
        config.setConnectionTimeout(WAIT.toMillis());
        config.setInitializationFailTimeout(-1); // the engine may not run yet
        config.setThreadFactory(daemons(port));
        // Loopback, or a network of the engine and its operator alone: no TLS, which costs a CPU-bound handshake.
        config.addDataSourceProperty("sslMode", "DISABLED");
        config.addDataSourceProperty("allowPublicKeyRetrieval", "true");
        config.addDataSourceProperty("connectTimeout", "3000");
        // Connector/J would ask for MySQL's own default collation, which MariaDB does not have in every version.
        config.addDataSourceProperty("connectionCollation", "utf8mb4_general_ci");

        config.addDataSourceProperty("maxAllowedPacket", String.valueOf(MAX_PACKET_BYTES));
        return new Pool(new HikariDataSource(config));
    }

    private static ThreadFactory daemons(int port) {
        AtomicInteger count = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(task, "administration-" + port + "-" + count.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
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
}
