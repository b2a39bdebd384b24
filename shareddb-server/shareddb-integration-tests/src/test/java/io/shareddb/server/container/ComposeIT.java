package io.shareddb.server.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import com.mongodb.MongoException;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.testcontainers.DockerClientFactory;

/**
 * Starts each Compose file as {@code docs/how-to/docker-compose.md} describes, and injects faults while clients write.
 */
@Tag(Tags.COMPAT)
@Tag(Tags.CONTAINER)
@Tag(Tags.FAULTS)
class ComposeIT {
    private static final Logger log = LoggerFactory.getLogger(ComposeIT.class);
    private static final List<Integer> NODES = List.of(1, 2, 3);

    private final DockerClient docker = DockerClientFactory.instance().client();
    private final String project =
            "shareddb-compose-it" + ProcessHandle.current().pid();
    private final int firstPort = FreePorts.allocate(6);

    @Test
    void managedEnginesLoseNoAcknowledgedRow(@TempDir Path directory) throws Exception {
        runWithFaults(Family.MYSQL, "managed.yaml", directory, Map.of());
    }

    @Test
    void mySqlContainersLoseNoAcknowledgedRow(@TempDir Path directory, @TempDir Path context) throws Exception {
        String image = Images.engine(System.getProperty("shareddb.test.mysqlImage", "mysql:9.6"), context);
        runWithFaults(Family.MYSQL, "mysql.yaml", directory, Map.of("MYSQL_IMAGE", image));
    }

    @Test
    void mariaDbContainersLoseNoAcknowledgedRow(@TempDir Path directory, @TempDir Path context) throws Exception {
        runWithFaults(
                Family.MYSQL,
                "mariadb.yaml",
                directory,
                Map.of("MARIADB_IMAGE", Images.engine("mariadb:10.11", context)));
    }

    @Test
    void postgresEnginesLoseNoAcknowledgedRow(@TempDir Path directory) throws Exception {
        runWithFaults(Family.POSTGRESQL, "postgresql.yaml", directory, Map.of());
    }

    @Test
    @Tag(Tags.MONGODB)
    void mongoEnginesLoseNoAcknowledgedDocument(@TempDir Path directory, @TempDir Path context) throws Exception {
        runWithFaults(
                new Orders.Documents(), "mongodb.yaml", directory, variables(Images.withMongoDb(context), Map.of()));
    }

    private void runWithFaults(Family family, String file, Path directory, Map<String, String> images)
            throws Exception {
        runWithFaults(new Orders.Rows(family), file, directory, variables(Images.sharedDb(family), images));
    }

    private void runWithFaults(Orders orders, String file, Path directory, Map<String, String> variables)
            throws Exception {
        Files.copy(Shell.REPOSITORY.resolve("docs/deploy/compose/" + file), directory.resolve(file));
        Shell shell = new Shell(directory, variables);
        String program = shell.succeeds("docker compose version") ? "docker compose" : "docker-compose";
        String compose = program + " -f " + file;
        String up = documentedCommand("up -d --wait", compose);
        shell.run(documentedCommand("mkdir -m 700 secrets", compose));
        String password = shell.run("cat secrets/password");
        try {
            shell.run(up);
            assertThat(shell.run(compose + " exec -T node1 shareddb status")).contains("node1", "node2", "node3");
            orders.create(clientPort(1), password);

            Writer writer = new Writer(orders, password);
            try (writer) {
                writer.awaitProgress("the start");

                int killed = awaitLeaderOtherThan(0);
                docker.killContainerCmd(container(killed)).exec();
                awaitLeaderOtherThan(killed);
                writer.awaitProgress("the kill of the leader");
                shell.run(up);
                awaitAllReady();

                int isolated = awaitLeaderOtherThan(0);
                String endpoint = project + "_default " + container(isolated);
                shell.run("docker network disconnect " + endpoint);
                awaitLeaderOtherThan(isolated);
                writer.awaitProgress("the network cut");
                shell.run("docker network connect --alias node" + isolated + " " + endpoint);
                awaitAllReady();

                shell.run(compose + " kill");
                shell.run(up);
                writer.awaitProgress("the kill of all containers");

                shell.run(documentedCommand("managed.yaml down", compose));
                shell.run(up);
                writer.awaitProgress("the recreation of all containers");
            }
            awaitRows(orders, password, writer.acknowledged);

            loseQuorumAndRecover(shell, compose);
            orders.insert(clientPort(1), password, 0);
            writer.acknowledged.add("0");
            awaitRows(orders, password, writer.acknowledged);
        } catch (AssertionError | SQLException | MongoException e) {
            log.info("Logs of the containers:\n{}", shell.run(compose + " logs --no-color --tail 150"));
            throw e;
        } finally {
            shell.run(compose + " down --volumes --timeout 0");
        }
    }

    private void loseQuorumAndRecover(Shell shell, String compose) throws IOException, InterruptedException {
        shell.run(compose + " kill node1 node2");
        assertThat(shell.run(documentedCommand("stop node3", compose))).contains("Nothing was changed");
        if (shell.run(compose + " config --services").contains("db1")) {
            shell.run("%1$s rm --stop --force db1 db2; docker volume rm %2$s_db1 %2$s_db2".formatted(compose, project));
        }
        shell.run(documentedCommand("cluster recover --yes", compose).replace("shareddb-managed", project));
    }

    private void awaitRows(Orders orders, String password, Set<String> acknowledged) {
        for (int node : NODES) {
            Poll.until(
                    "node" + node + " has all acknowledged rows",
                    Host.TIMEOUT,
                    () -> new HashSet<>(orders.ids(clientPort(node), password)).containsAll(acknowledged));
        }
    }

    private Map<String, String> variables(String nodeImage, Map<String, String> images) {
        Map<String, String> variables = new HashMap<>(images);
        variables.put("COMPOSE_PROJECT_NAME", project);
        variables.put("SHAREDDB_IMAGE", nodeImage);
        for (int node : NODES) {
            variables.put("NODE" + node + "_CLIENT_PORT", String.valueOf(clientPort(node)));
            variables.put("NODE" + node + "_ADMIN_PORT", String.valueOf(adminPort(node)));
        }
        return variables;
    }

    private static String documentedCommand(String text, String compose) throws IOException {
        return Guide.block("docker-compose.md", text).replace("docker compose -f managed.yaml", compose);
    }

    private int awaitLeaderOtherThan(int former) {
        return Poll.value(() -> "a leader other than node" + former, Host.TIMEOUT, () -> {
            for (int node : NODES) {
                if (node != former && Host.get(adminPort(node), "/primary").statusCode() == 200) {
                    return Optional.of(node);
                }
            }
            return Optional.empty();
        });
    }

    private void awaitAllReady() {
        for (int node : NODES) {
            Poll.until(
                    "node" + node + " is ready",
                    Host.TIMEOUT,
                    () -> Host.get(adminPort(node), "/readyz").statusCode() == 200);
        }
    }

    private String container(int node) {
        return project + "-node" + node + "-1";
    }

    private int clientPort(int node) {
        return firstPort + node - 1;
    }

    private int adminPort(int node) {
        return clientPort(node) + NODES.size();
    }

    /** Inserts rows through all nodes, with one thread per node, and records the acknowledged rows. */
    private final class Writer implements AutoCloseable {
        private static final int PROGRESS_ROWS = 20;
        private static final Duration WRITE_INTERVAL = Duration.ofMillis(100);

        private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
        private final List<Thread> threads;
        private volatile boolean closed;

        Writer(Orders orders, String password) {
            threads = NODES.stream()
                    .map(node -> new Thread(() -> write(orders, node, password), "writer-" + node))
                    .toList();
            threads.forEach(Thread::start);
        }

        private void write(Orders orders, int node, String password) {
            for (int id = node; !closed; id += NODES.size()) {
                try {
                    orders.insert(clientPort(node), password, id);
                    acknowledged.add(String.valueOf(id));
                } catch (SQLException | MongoException e) {
                    log.debug("Row {} was not acknowledged: {}", id, e.getMessage());
                }
                LockSupport.parkNanos(WRITE_INTERVAL.toNanos());
            }
        }

        void awaitProgress(String event) {
            int target = acknowledged.size() + PROGRESS_ROWS;
            Poll.until("writes succeed after " + event, Host.TIMEOUT, () -> acknowledged.size() >= target);
            log.info("{} rows are acknowledged after {}.", acknowledged.size(), event);
        }

        @Override
        public void close() {
            closed = true;
            Poll.until("the writers stop", Host.TIMEOUT, () -> threads.stream().noneMatch(Thread::isAlive));
        }
    }
}
