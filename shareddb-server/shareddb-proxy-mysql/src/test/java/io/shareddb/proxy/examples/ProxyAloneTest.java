package io.shareddb.proxy.examples;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.mysql.flavor.DataSourceFactory;
import io.shareddb.engine.mysql.managed.EngineBinaries;
import io.shareddb.engine.mysql.managed.ManagedEngine;
import io.shareddb.engine.mysql.managed.ManagedEngineConfig;
import io.shareddb.engine.spi.EngineConfig;
import io.shareddb.proxy.mysql.node.MySqlEndpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProxyAloneTest {
    private static final Credentials ROOT = new Credentials("root", "secret");

    @Test
    void writesAndReadsThroughTheProxy(@TempDir Path directory) throws Exception {
        Path cache = EngineConfig.userCache();
        int port = freePort();
        ManagedEngineConfig config = ManagedEngineConfig.of(
                        directory, cache, EngineBinaries.ofClassPath(cache), port, ROOT, ProxyAloneTest::connections)
                .withBufferPoolMegabytes(32);
        try (ManagedEngine engine = new ManagedEngine(config)) {
            engine.start();
            try (Connection direct = engine.access().administration().getConnection();
                    Statement onEngine = direct.createStatement()) {
                // A managed engine starts read-only, and its commits wait for a Raft log.
                onEngine.execute("SET GLOBAL rpl_semi_sync_master_enabled = 0, read_only = 0");

                try (MySqlEndpoint proxy = ProxyAlone.start(port, value(onEngine, "SELECT VERSION()"), ROOT);
                        Connection client =
                                dataSource("127.0.0.1", proxy.port(), ROOT).getConnection();
                        Statement onProxy = client.createStatement()) {
                    onProxy.execute("CREATE DATABASE shop");
                    onProxy.execute("CREATE TABLE shop.items (id INT PRIMARY KEY, name TEXT)");
                    onProxy.execute("INSERT INTO shop.items VALUES (1, 'lamp')");

                    assertThat(value(onProxy, "SELECT name FROM shop.items")).isEqualTo("lamp");
                    assertThat(value(onEngine, "SELECT name FROM shop.items")).isEqualTo("lamp");
                    // The engine would reject this statement.
                    assertThat(onProxy.execute("SHOW SHAREDDB STATUS")).isTrue();
                }
            }
        }
    }

    private static String value(Statement statement, String sql) throws SQLException {
        try (ResultSet result = statement.executeQuery(sql)) {
            assertThat(result.next()).isTrue();
            return result.getString(1);
        }
    }

    private static DataSource dataSource(String host, int port, Credentials account) {
        MysqlDataSource source = new MysqlDataSource();
        source.setUrl("jdbc:mysql://" + host + ":" + port + "/?sslMode=DISABLED");
        source.setUser(account.user());
        source.setPassword(account.password());
        return source;
    }

    private static DataSourceFactory.Connections connections(String host, int port, Credentials account) {
        return new DataSourceFactory.Connections() {
            @Override
            public DataSource dataSource() {
                return ProxyAloneTest.dataSource(host, port, account);
            }

            @Override
            public void close() {}
        };
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
