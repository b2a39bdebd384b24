package io.shareddb.node.training;

import io.shareddb.cluster.member.ClusterSecret;
import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.engine.spi.Feature;
import io.shareddb.node.SharedDbNode;
import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.SettingSources;
import io.shareddb.node.lifecycle.Closer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A temporary cluster on loopback that loads the classes which a node needs until it serves its first clients. It has
 * two nodes, because a single node neither replicates nor forwards statements. Not thread-safe.
 */
public final class TrainingCluster implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TrainingCluster.class);
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
    private static final String HOST = "127.0.0.1";
    /** Statements that are valid in the SQL of every family. */
    private static final List<String> STATEMENTS = List.of(
            "CREATE SCHEMA IF NOT EXISTS training",
            "CREATE TABLE IF NOT EXISTS training.t (id SERIAL PRIMARY KEY, n INT)",
            "BEGIN",
            "INSERT INTO training.t (n) VALUES (1)",
            "COMMIT",
            "SELECT n FROM training.t");

    private record Ports(int client, int admin, int cluster) {}

    private final Closer closer = new Closer();
    private final String password = UUID.randomUUID().toString();
    private final EngineProvider family;
    private final List<Ports> ports;

    /** Selects free ports. Nothing runs before {@link #run} is called. */
    public TrainingCluster(EngineProvider family) throws IOException {
        this.family = family;
        try (Closer sockets = new Closer()) {
            ports = List.of(reservePorts(sockets), reservePorts(sockets));
        }
    }

    private static Ports reservePorts(Closer sockets) throws IOException {
        return new Ports(reservePort(sockets), reservePort(sockets), reservePort(sockets));
    }

    private static int reservePort(Closer sockets) throws IOException {
        return sockets.register("port", new ServerSocket(0, 1, InetAddress.getLoopbackAddress()))
                .getLocalPort();
    }

    /**
     * Starts the nodes in {@code directory}, waits until they are ready, and sends some statements to each.
     *
     * @param engineSettings the settings that select the engine's program
     */
    public void run(Path directory, Map<Setting, String> engineSettings)
            throws IOException, InterruptedException, TimeoutException {
        SharedDbNode.Builder builder = SharedDbNode.builder()
                .password(password)
                .set(Setting.ENGINE_FAMILY, family.name())
                .set(Setting.CLUSTER_SECRET, ClusterSecret.generate(new SecureRandom()))
                .peers(ports.stream().map(node -> HOST + ":" + node.cluster()).toArray(String[]::new));
        engineSettings.forEach(builder::set);
        List<SharedDbNode> nodes = new ArrayList<>();
        for (Ports node : ports) {
            String name = "node" + (nodes.size() + 1);
            builder.set(Setting.NODE_NAME, name)
                    .dataDirectory(directory.resolve(name))
                    .ports(node.client(), node.admin(), node.cluster());
            nodes.add(closer.register(name, builder.start()));
        }
        for (SharedDbNode node : nodes) {
            node.awaitReady(READY_TIMEOUT);
        }
        if (family.features().contains(Feature.SQL)) {
            nodes.forEach(this::sendStatements);
        }
    }

    private void sendStatements(SharedDbNode node) {
        try (Connection connection = DriverManager.getConnection(
                        node.jdbcUrl(), SettingSources.defaultText(Setting.DB_USER, family), password);
                Statement statement = connection.createStatement()) {
            for (String sql : STATEMENTS) {
                statement.execute(sql);
            }
        } catch (SQLException e) { // A slow machine may elect another leader. The archive then lacks some classes.
            log.warn("a training statement failed: {}", e.getMessage());
        }
    }

    /** Returns the URL of one node's management API. */
    public String adminUrl() {
        return "http://" + HOST + ":" + ports.get(0).admin();
    }

    @Override
    public void close() {
        closer.close();
    }
}
