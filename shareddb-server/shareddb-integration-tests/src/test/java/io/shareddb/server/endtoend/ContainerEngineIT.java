package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.PortBinding;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.MySqlContent;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.server.container.Images;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;

/** Runs nodes with engines in stock containers, as container platforms do. Requires Linux and a Docker daemon. */
@Tag(Tags.COMPAT)
@Tag(Tags.CONTAINER)
class ContainerEngineIT {
    private static final int PORT = 3306;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Returns the images in the comma-separated system property {@code shareddb.test.images}. */
    static Stream<String> images() {
        return Stream.of(System.getProperty("shareddb.test.images", "mysql:9.6,mariadb:11.4")
                .split(",", -1));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("images")
    void stockContainersFormOneCluster(String stockImage, @TempDir Path context) throws Exception {
        assertThat(DockerClientFactory.instance().isDockerAvailable())
                .as("a Docker daemon answers")
                .isTrue();
        String image = Images.engine(stockImage, context);
        List<GenericContainer<?>> containers = new ArrayList<>();
        try (TestCluster cluster = TestCluster.builder().build()) {
            for (TestNode node : cluster.nodes()) {
                containers.add(startContainer(image));
                assignEngine(node, containers.get(node.index()));
            }
            cluster.startNodes();
            cluster.awaitHealthy();
            cluster.node(1)
                    .execute("CREATE DATABASE d", "CREATE TABLE d.t (v INT PRIMARY KEY)", "INSERT INTO d.t VALUES (1)");
            DockerClient docker = DockerClientFactory.instance().client();
            for (GenericContainer<?> container : containers) {
                docker.killContainerCmd(container.getContainerId()).exec();
                docker.startContainerCmd(container.getContainerId()).exec();
                Poll.until("a row is written after " + container.getContainerId() + " was killed", TIMEOUT, () -> {
                    cluster.node(2).execute("INSERT INTO d.t SELECT MAX(v) + 1 FROM d.t");
                    return true;
                });
            }
            Poll.until("all engines hold the same data", TIMEOUT, () -> {
                Map<String, String> content = content(containers.get(0));
                return content.containsKey("table `d`.`t`")
                        && content.equals(content(containers.get(1)))
                        && content.equals(content(containers.get(2)));
            });
        } finally {
            containers.forEach(GenericContainer::stop);
        }
    }

    /**
     * Points {@code node} at its container. The last container is reached through a published port, as if it ran on
     * another machine, so its node must also be given a relay address that the container can reach.
     */
    private static void assignEngine(TestNode node, GenericContainer<?> container) {
        if (node.index() < 2) {
            node.set(Setting.ENGINE_HOST, network(container).getIpAddress());
            return;
        }
        node.set(Setting.ENGINE_HOST, container.getHost())
                .set(Setting.ENGINE_PORT, String.valueOf(container.getMappedPort(PORT)))
                .set(Setting.RELAY_HOST, network(container).getGateway());
    }

    private static ContainerNetwork network(GenericContainer<?> container) {
        return container.getContainerInfo().getNetworkSettings().getNetworks().values().stream()
                .findFirst()
                .orElseThrow();
    }

    private static GenericContainer<?> startContainer(String image) {
        boolean mariaDb = image.contains("mariadb");
        GenericContainer<?> container = new GenericContainer<>(image)
                .withEnv(mariaDb ? "MARIADB_ROOT_PASSWORD" : "MYSQL_ROOT_PASSWORD", TestCluster.DEFAULT_PASSWORD)
                .withExposedPorts(PORT)
                // A port that Docker chooses would change when the container restarts.
                .withCreateContainerCmdModifier(command -> command.getHostConfig()
                        .withPortBindings(PortBinding.parse("127.0.0.1:" + FreePorts.allocate(1) + ":" + PORT)))
                .waitingFor(Wait.forLogMessage("(?s).*Version: .*port: " + PORT + " .*", 1))
                .withStartupTimeout(TIMEOUT);
        container.withCommand(
                (mariaDb ? ExternalServer.MARIADB_OPTIONS : ExternalServer.MYSQL_OPTIONS).toArray(String[]::new));
        container.start();
        return container;
    }

    private static Map<String, String> content(GenericContainer<?> container) throws SQLException {
        try (Connection connection = connect(network(container).getIpAddress(), PORT)) {
            return MySqlContent.read(connection);
        }
    }

    private static Connection connect(String host, int port) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:mysql://" + host + ":" + port + ExternalServer.URL_SUFFIX, "root", TestCluster.DEFAULT_PASSWORD);
    }
}
