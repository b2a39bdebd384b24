package io.shareddb.server.endtoend;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.flavor.DataSourceFactory;
import io.shareddb.engine.mysql.managed.EngineBinaries;
import io.shareddb.engine.mysql.managed.ManagedEngine;
import io.shareddb.engine.mysql.managed.ManagedEngineConfig;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** A MariaDB or MySQL server that runs independently of any operator, with its own process and configuration. */
public final class ExternalServer implements AutoCloseable {
    /** The options that the documentation requires for MariaDB. */
    static final List<String> MARIADB_OPTIONS =
            List.of("--log-bin", "--init-rpl-role=SLAVE", "--skip-slave-start", "--read-only=1");

    /**
     * The options that the documentation requires for MySQL. The prefix {@code loose} lets older versions ignore an
     * option that they do not know.
     */
    static final List<String> MYSQL_OPTIONS = List.of("--loose-innodb-native-foreign-keys=ON");

    static final String URL_SUFFIX = "/?sslMode=DISABLED&allowPublicKeyRetrieval=true&socketTimeout=30000";

    /** The file that holds the server UUID. It is not copied, so each server generates its own. */
    private static final String SERVER_UUID_FILE = "auto.cnf";

    private final EngineBinaries binaries;
    private final Path directory;
    private final List<String> options;
    private int port;
    private String address = "127.0.0.1";
    private @Nullable Process process;

    /** Returns the options that the documentation requires for the given product. */
    static List<String> documentedOptions(EngineBinaries binaries) {
        return binaries.product() == EngineBinaries.Product.MARIADB ? MARIADB_OPTIONS : MYSQL_OPTIONS;
    }

    /**
     * Creates the data directory of a freshly installed server, with a root account and without an operator account.
     *
     * @param folder a directory that does not exist yet
     */
    public static Path createTemplate(EngineBinaries binaries, Path folder) throws InterruptedException, SQLException {
        try (ManagedEngine engine = new ManagedEngine(ManagedEngineConfig.of(
                folder,
                EngineUnderTest.CACHE,
                binaries,
                FreePorts.allocate(1),
                new Credentials("root", TestCluster.DEFAULT_PASSWORD),
                ExternalServer::unpooled))) {
            engine.start();
            try (Connection connection = engine.access().administration().getConnection();
                    Statement statement = connection.createStatement()) {
                statement.execute("SET sql_log_bin=0");
                List<String> tables = List.of("db", "global_priv");
                if (binaries.product() == EngineBinaries.Product.MYSQL) {
                    statement.execute("SET GLOBAL super_read_only=0");
                    tables = List.of("user", "db", "global_grants", "proxies_priv");
                }
                // The operator would restore a dropped account, but it does not see deleted rows before a reload.
                for (String table : tables) {
                    statement.execute("DELETE FROM mysql." + table + " WHERE user LIKE 'shareddb%'");
                }
            }
            engine.stop(Duration.ofSeconds(20));
        }
        return folder.resolve("data");
    }

    private static DataSourceFactory.Connections unpooled(String host, int port, Credentials account) {
        MysqlDataSource source = new MysqlDataSource();
        source.setUrl("jdbc:mysql://" + host + ":" + port + URL_SUFFIX);
        source.setUser(account.user());
        source.setPassword(account.password());
        return new DataSourceFactory.Connections() {
            @Override
            public DataSource dataSource() {
                return source;
            }

            @Override
            public void close() {}
        };
    }

    /**
     * Creates a server without starting it.
     *
     * @param data the data directory of a new engine of the same version, which is copied
     */
    public ExternalServer(EngineBinaries binaries, Path data, Path directory, int port, List<String> options)
            throws IOException {
        this.binaries = binaries;
        this.directory = directory;
        this.port = port;
        this.options = options;
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                Path copy =
                        directory.resolve("data").resolve(data.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(copy);
                } else if (!file.endsWith(SERVER_UUID_FILE)) {
                    Files.copy(file, copy);
                }
            }
        }
    }

    /** Returns a server for each node of {@code cluster}, and assigns it to the node. Nothing is started. */
    static List<ExternalServer> forEachNode(TestCluster cluster, Path data, List<String> options) throws IOException {
        List<ExternalServer> servers = new ArrayList<>();
        for (TestNode node : cluster.nodes()) {
            Path directory = cluster.directory().resolve("engine" + (node.index() + 1));
            servers.add(
                    new ExternalServer(EngineUnderTest.binaries(), data, directory, FreePorts.allocate(1), options));
            servers.get(node.index()).assignTo(node);
        }
        return servers;
    }

    /** Makes {@code node} use this server from its next start on. */
    TestNode assignTo(TestNode node) {
        return node.set(Setting.ENGINE_HOST, address).set(Setting.ENGINE_PORT, String.valueOf(port));
    }

    public int port() {
        return port;
    }

    /** Sets the local address and the port on which the server listens from its next start on. */
    void move(String newAddress, int newPort) {
        address = newAddress;
        port = newPort;
    }

    /** Starts the server and waits until it accepts connections. */
    public void start() throws IOException {
        List<String> command = new ArrayList<>(binaries.baseCommand());
        if (binaries.product() == EngineBinaries.Product.MARIADB) {
            command.addAll(
                    List.of("--basedir=" + binaries.base(), "--lc-messages-dir=" + binaries.share(), "--skip-ssl"));
        } else {
            command.addAll(List.of("--mysqlx=OFF", "--auto-generate-certs=OFF", "--secure-file-priv="));
        }
        command.addAll(List.of(
                "--user=root",
                "--datadir=" + directory.resolve("data"),
                "--socket=" + directory.resolve("s"),
                "--port=" + port,
                "--bind-address=" + address,
                "--innodb-buffer-pool-size=32M"));
        command.addAll(options);
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("log").toFile()))
                .start();
        Poll.until(() -> "engine on port " + port + " answers", Duration.ofSeconds(60), () -> {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(address, port), 500);
                return true;
            }
        });
    }

    /** Kills the server with SIGKILL and waits until it has exited. */
    void kill() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly().onExit().orTimeout(20, TimeUnit.SECONDS).join();
        }
    }

    /** Connects to the server directly as root, bypassing its node. */
    Connection connect() throws SQLException {
        return DriverManager.getConnection(url(), "root", TestCluster.DEFAULT_PASSWORD);
    }

    /** Returns the JDBC URL, without credentials. */
    String url() {
        return "jdbc:mysql://" + address + ":" + port + URL_SUFFIX;
    }

    @Override
    public void close() {
        kill();
    }
}
