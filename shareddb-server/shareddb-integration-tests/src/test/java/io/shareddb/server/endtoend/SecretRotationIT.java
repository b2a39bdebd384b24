package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.server.mongodb.Mongo;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rotates the cluster secret while clients write. */
@Tag(Tags.NIGHTLY)
class SecretRotationIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String NEW_SECRET = "key:" + "b".repeat(64);
    private static final String PENDING = "the previous CLUSTER_SECRET may still work";

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> writers = new ArrayList<>();
    private final AtomicBoolean running = new AtomicBoolean(true);
    private final AtomicInteger lastId = new AtomicInteger();

    @TempDir
    Path directory;

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    @Test
    void mySqlFamilyRotatesWithoutARestart() throws Exception {
        try (TestCluster cluster = start("mysql")) {
            cluster.leader().execute("CREATE DATABASE shop");
            rotateUnderSqlLoad(cluster);
        }
    }

    @Test
    @Tag(Tags.POSTGRESQL)
    void postgresRotatesWithoutARestart() throws Exception {
        try (TestCluster cluster = start("postgresql")) {
            cluster.leader().execute("CREATE SCHEMA shop");
            rotateUnderSqlLoad(cluster);
        }
    }

    @Test
    @Tag(Tags.MONGODB)
    void mongoRotatesWithRestartsOfItsEngines() throws Exception {
        try (TestCluster cluster = start("mongodb");
                MongoClient client = Mongo.connect(cluster.follower(), "&retryWrites=false")) {
            MongoCollection<Document> orders = client.getDatabase("shop").getCollection("orders");
            String oldKeyFile = Files.readString(cluster.node(0).directory().resolve("engine.key"));
            writers.add(threads.submit(() -> insertDocuments(orders)));

            rotateFiles(cluster);
            awaitHealth(cluster, "needs a restart to load the new secret");
            restartEngines(cluster);
            awaitHealth(cluster, "needs a restart to forget the previous secret");
            assertStoredDataOpens(cluster);
            restartEngines(cluster);
            awaitCompletion(cluster);

            stopWriters();
            assertThat(orders.countDocuments()).isEqualTo(lastId.get());
            for (TestNode node : cluster.nodes()) {
                assertThat(node.directory().resolve("engine.key")).content().doesNotContain(oldKeyFile);
            }
        }
    }

    private TestCluster start(String family) throws IOException {
        TestCluster cluster = TestCluster.builder()
                .mode(NodeMode.PROCESS)
                .directory(directory)
                .set(Setting.ENGINE_FAMILY, family)
                .set(Setting.CLUSTER_TLS, "require")
                .set(Setting.CLIENT_TLS, "off")
                .start();
        cluster.awaitHealthy();
        cluster.leader().send("PUT", "/v1/secrets/key", "{\"value\": \"kept\"}");
        return cluster;
    }

    /** The rotation begins while one node is down. The sessions through the other nodes stay open until the end. */
    private void rotateUnderSqlLoad(TestCluster cluster) throws Exception {
        cluster.leader().execute("CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        TestNode absent = cluster.follower();
        absent.stop();
        for (TestNode node : cluster.nodes()) {
            if (!node.equals(absent)) {
                writers.add(threads.submit(() -> insertRows(node)));
            }
        }
        long leaderEngine = cluster.leader().enginePid();

        rotateFiles(cluster);
        awaitHealth(cluster, PENDING + "; the rotation waits for a response from " + absent.name());
        absent.start();
        awaitCompletion(cluster);

        stopWriters();
        assertThat(cluster.leader().enginePid()).isEqualTo(leaderEngine);
        cluster.awaitHealthy();
        cluster.switchover(); // New connections need the new secret.
        absent.execute("INSERT INTO shop.orders VALUES (0)");
        cluster.assertEnginesEqual();
    }

    /** Uses one long session and many short ones, and never retries. */
    private Void insertRows(TestNode node) throws SQLException, InterruptedException {
        try (Connection connection = node.connect("");
                Statement statement = connection.createStatement()) {
            while (running.get()) {
                statement.execute("INSERT INTO shop.orders VALUES (" + lastId.incrementAndGet() + ")");
                node.execute("INSERT INTO shop.orders VALUES (" + lastId.incrementAndGet() + ")");
                TimeUnit.MILLISECONDS.sleep(50); // Paces the workload.
            }
        }
        return null;
    }

    private Void insertDocuments(MongoCollection<Document> orders) throws InterruptedException {
        while (running.get()) {
            orders.insertOne(new Document("_id", lastId.incrementAndGet()));
            TimeUnit.MILLISECONDS.sleep(50); // Paces the workload.
        }
        return null;
    }

    private void stopWriters() throws Exception {
        running.set(false);
        for (Future<?> writer : writers) {
            writer.get();
        }
    }

    private static void rotateFiles(TestCluster cluster) throws IOException {
        Path secret = cluster.directory().resolve("cluster.secret");
        Files.copy(secret, secret.resolveSibling("cluster.secret.previous"));
        Files.writeString(secret, NEW_SECRET);
    }

    private static void restartEngines(TestCluster cluster) throws Exception {
        Launcher.Outcome outcome = Launcher.run(cluster.leader(), "cluster", "restart");
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    }

    private static void awaitHealth(TestCluster cluster, String remark) {
        Poll.until(
                () -> "the status says '" + remark + "'" + cluster.describe(),
                TIMEOUT,
                () -> health(cluster).contains(remark));
    }

    private static void awaitCompletion(TestCluster cluster) throws IOException {
        cluster.awaitReady();
        Poll.until(
                () -> "the rotation ends" + cluster.describe(),
                TIMEOUT,
                () -> health(cluster).matches("3 of 3 nodes healthy(?!.*(SECRET|secret)).*")
                        && get(cluster.leader(), "/v1/events").contains("No node accepts the previous"));
        assertStoredDataOpens(cluster);
    }

    private static void assertStoredDataOpens(TestCluster cluster) throws IOException {
        for (TestNode node : cluster.nodes()) {
            assertThat(get(node, "/v1/secrets/key")).contains("kept");
            assertThat(node.send("POST", "/v1/audit/verify", "").statusCode()).isEqualTo(200);
        }
    }

    private static String health(TestCluster cluster) throws IOException {
        return ClusterJson.mapper()
                .readTree(get(cluster.leader(), "/v1/cluster"))
                .at("/health/sentence")
                .asText();
    }

    private static String get(TestNode node, String path) throws IOException {
        return node.send("GET", path, "").body();
    }
}
