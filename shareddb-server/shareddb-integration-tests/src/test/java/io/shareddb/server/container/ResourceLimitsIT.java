package io.shareddb.server.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import io.shareddb.engine.mysql.managed.EngineBinaries;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs nodes within the limits that {@code docs/how-to/size.md} names, with more data than their caches hold. */
@Tag(Tags.COMPAT)
@Tag(Tags.CONTAINER)
class ResourceLimitsIT {
    private static final String PASSWORD = "yourpassword";

    private final int port = FreePorts.allocate(1);
    private final Shell shell = new Shell(
            Shell.REPOSITORY,
            Map.of("NODE", "shareddb-limits" + ProcessHandle.current().pid()));

    @BeforeEach
    void createNetwork() throws Exception {
        shell.run("docker network create $NODE");
    }

    @AfterEach
    void removeContainers() throws Exception {
        shell.run("docker ps -aq -f name=$NODE- | xargs -r docker rm -fv; docker network rm $NODE");
    }

    @Test
    void mariaDbWorksInOneGibibyte() throws Exception {
        checkMySqlFamily(limitedTo("1g") + Images.sharedDb(Family.MYSQL));
    }

    @Test
    void mySqlWorksInOneGibibyte() throws Exception {
        String program = "-v %s:/opt/mysql:ro -e ENGINE_BINARY=/opt/mysql/bin/mysqld "
                .formatted(EngineBinaries.find("mysqld").base());
        checkMySqlFamily(limitedTo("1g") + program + Images.sharedDb(Family.MYSQL));
    }

    private void checkMySqlFamily(String arguments) throws Exception {
        startFirst(arguments);
        fill(Family.MYSQL);
        checkBackgroundWork(new Orders.Rows(Family.MYSQL), arguments);
        cli("backup create --node node1 --format snapshot --verify --wait");
        assertThat(shell.run("docker exec $NODE-1 ls /data/dumps")).contains(".files");
        assertNothingWasKilled(1);
    }

    @Test
    void mariaDbDonatesItsFilesWhileABranchRuns() throws Exception {
        String arguments = "-e HISTORY_RETENTION_SIZE=16MB " + limitedTo("1g") + Images.sharedDb(Family.MYSQL);
        startFirst(arguments);
        fill(Family.MYSQL);
        for (int part = 0; part < 10; part++) { // Random data displaces the start of the log.
            String sql = "UPDATE bulk.pages SET body = HEX(RANDOM_BYTES(900)) WHERE id % 20 = " + part;
            Family.MYSQL.execute(port, PASSWORD, sql);
        }
        cli("backup create --name full --format snapshot --wait");
        cli("branch create --at full");

        start(2, "-e PEERS=node1 -e NODE_KIND=replica " + arguments);

        awaitHealthy(2);
        assertThat(shell.run("docker logs $NODE-2")).contains("the received copy is now the engine's data");
        assertNothingWasKilled(1);
    }

    @Test
    void postgresWorksInOneGibibyte() throws Exception {
        String arguments = limitedTo("1g") + Images.sharedDb(Family.POSTGRESQL);
        startFirst(arguments);
        fill(Family.POSTGRESQL);
        checkBackgroundWork(new Orders.Rows(Family.POSTGRESQL), arguments);
    }

    @Test
    void mongoDbWorksInTwoGibibytes(@TempDir Path context) throws Exception {
        String arguments = limitedTo("2g") + Images.withMongoDb(context);
        startFirst(arguments);
        fillMongoDb();
        checkBackgroundWork(new Orders.Documents(), arguments);
    }

    @Test
    void smallNodeKeepsItsBackupAndRefusesTheVerification(@TempDir Path context) throws Exception {
        startFirst(limitedTo("1g") + Images.withMongoDb(context));
        fillMongoDb();

        assertThat(shell.run("! docker exec $NODE-1 shareddb backup create --name kept --verify --wait"))
                .contains("needs 576 MiB of memory");

        assertThat(cli("backup list")).contains("kept").doesNotContain("failed");
        assertNothingWasKilled(1);
    }

    @Test
    void nodesWithAQuarterOfACoreBecomeHealthy() throws Exception {
        String arguments = "--cpus 0.25 -e CLUSTER_SIZE=3 -e PEERS=node1,node2,node3 " + limitedTo("1g");
        for (int node = 1; node <= 3; node++) {
            start(node, arguments + Images.sharedDb(Family.MYSQL));
        }
        for (int node = 1; node <= 3; node++) {
            awaitHealthy(node);
            assertThat(shell.run("docker logs $NODE-" + node)).doesNotContain("CLUSTER_SECRET");
        }
    }

    private void checkBackgroundWork(Orders orders, String arguments) throws Exception {
        orders.create(port, PASSWORD);
        orders.insert(port, PASSWORD, 1);
        cli("backup create --name full --verify --wait");
        orders.insert(port, PASSWORD, 2);
        cli("cluster restore --at full --yes --wait");
        Poll.until(
                "the restore is visible",
                Host.TIMEOUT,
                () -> orders.ids(port, PASSWORD).size() == 1);

        String branch = cli("branch create --at full").replaceAll("(?s).*(branch-\\p{XDigit}{6}).*", "$1");
        assertThat(shell.run("docker exec $NODE-1 sh -c 'cat /proc/[0-9]*/oom_score_adj || true'"))
                .contains("1000");
        assertThat(shell.run("docker exec $NODE-1 sh -c 'cat /proc/$(cat engine.pid)/oom_score_adj'"))
                .isNotEqualTo("1000");
        cli("branch delete --yes " + branch);

        start(2, "-e PEERS=node1 -e NODE_KIND=replica " + arguments);
        awaitHealthy(2);
        assertNothingWasKilled(1);
        assertNothingWasKilled(2);
    }

    /** Writes about 150 MB. */
    private void fill(Family family) throws Exception {
        family.execute(port, PASSWORD, "CREATE SCHEMA bulk");
        family.execute(port, PASSWORD, "CREATE TABLE bulk.pages (id SERIAL PRIMARY KEY, body TEXT)");
        family.execute(port, PASSWORD, "INSERT INTO bulk.pages (body) VALUES (REPEAT('x', 1800))");
        for (int batch = 0; batch < 31; batch++) {
            family.execute(port, PASSWORD, "INSERT INTO bulk.pages (body) SELECT body FROM bulk.pages LIMIT 4096");
        }
    }

    /** Writes about 500 MB. */
    private void fillMongoDb() {
        try (MongoClient client = Orders.Documents.connect(port, PASSWORD)) {
            MongoCollection<Document> pages = client.getDatabase("bulk").getCollection("pages");
            for (int batch = 0; batch < 250; batch++) {
                String body = UUID.randomUUID().toString().repeat(1100);
                pages.insertMany(Stream.generate(() -> new Document("body", body))
                        .limit(50)
                        .toList());
            }
        }
    }

    private static String limitedTo(String memory) {
        return "--memory %1$s --memory-swap %1$s ".formatted(memory);
    }

    private void startFirst(String arguments) throws Exception {
        start(1, "-p 127.0.0.1:" + port + ":3307 -e CLIENT_PORT=3307 -e CLUSTER_SIZE=1 " + arguments);
        awaitHealthy(1);
    }

    private void start(int node, String arguments) throws Exception {
        shell.run("""
                docker run -d --name $NODE-%1$d --network $NODE --network-alias node%1$d -e NODE_NAME=node%1$d \
                -e CLUSTER_SECRET=a-secret-for-throwaway-clusters-only -e DB_INIT_PASS=%2$s %3$s
                """.formatted(node, PASSWORD, arguments));
    }

    private void awaitHealthy(int node) {
        Poll.until(
                "node" + node + " is healthy",
                Host.TIMEOUT,
                () -> shell.run("docker inspect -f {{.State.Health.Status}} $NODE-" + node)
                        .equals("healthy"));
    }

    private String cli(String command) throws Exception {
        return shell.run("docker exec $NODE-1 shareddb " + command);
    }

    private void assertNothingWasKilled(int node) throws Exception {
        String counters = "cat /sys/fs/cgroup/memory.events || cat /sys/fs/cgroup/memory/memory.oom_control";
        assertThat(shell.run("docker exec $NODE-" + node + " sh -c '" + counters + "'"))
                .contains("oom_kill 0");
    }
}
