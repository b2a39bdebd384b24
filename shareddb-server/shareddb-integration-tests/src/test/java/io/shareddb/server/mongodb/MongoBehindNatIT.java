package io.shareddb.server.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.server.mongodb.NetworkNamespace.Program;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs official clients with a plain URI in a network namespace that reaches only one port of a follower. */
@Tag(Tags.COMPAT)
@OnMongoFaultCluster
class MongoBehindNatIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final List<String> DATABASES = List.of("java", "node", "mongosh");
    private static final int CYCLES_BETWEEN_FAULTS = 10;

    private final TestCluster cluster;
    private final TestNode entry;
    private final Path directory;
    private final NetworkNamespace namespace;
    private final String uri;
    private final MongoClient observer;

    MongoBehindNatIT(TestCluster cluster, @TempDir Path directory) {
        this.cluster = cluster;
        this.entry = cluster.follower();
        this.directory = directory;
        this.namespace = new NetworkNamespace(directory);
        this.uri = "mongodb://" + cluster.user() + ":" + cluster.password() + "@127.0.0.1:" + NetworkNamespace.PORT;
        this.observer = Mongo.connect(entry);
    }

    @BeforeEach
    void open() throws IOException {
        namespace.open(entry.host() + ":" + entry.clientPort());
        for (String database : DATABASES) {
            List.of("events", "counters", "ledger").forEach(observer.getDatabase(database)::createCollection);
        }
    }

    @AfterEach
    void close() {
        try (observer) {
            namespace.close();
            DATABASES.forEach(database -> observer.getDatabase(database).drop());
        }
    }

    @Test
    void namespaceReachesOnlyTheForwardedPort() throws Exception {
        assertThat(run("ip", "-brief", "link", "show", "up").lines())
                .singleElement()
                .asString()
                .startsWith("lo ");
        assertThat(run("ss", "-Hltn").lines()).singleElement().asString().contains(":" + NetworkNamespace.PORT);
        for (TestNode node : cluster.nodes()) {
            for (int port : List.of(node.clientPort(), node.adminPort(), node.clusterPort(), node.enginePort())) {
                assertThat(namespace.reaches(port))
                        .as("port %d of %s", port, node)
                        .isFalse();
            }
        }
    }

    @Test
    void clientsSeeNoErrorWhenThePrimaryChanges() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        Map<String, Program> clients = Map.of(
                "java",
                        namespace.start(
                                java, "-XX:TieredStopAtLevel=1", "-cp", classPath, DriverWriters.class.getName(), uri),
                "node", startNodeDriver(),
                "mongosh", namespace.start("mongosh", "--quiet", uri, script("mongosh-writer.js")));
        awaitProgress(clients);

        TestNode killed = cluster.leader();
        assertThat(killed).isNotSameAs(entry);
        killed.kill();
        try {
            awaitProgress(clients);
        } finally {
            killed.start();
        }
        cluster.awaitReady();
        switchOverTo(killed);
        awaitProgress(clients);

        Files.createFile(directory.resolve("stop"));
        for (Map.Entry<String, Program> client : clients.entrySet()) {
            String output = client.getValue().awaitSuccess();
            long cycles = count(client.getKey(), "events") - 1; // The last event marks the end.
            assertThat(output.lines()).contains("acknowledged " + cycles);
            assertThat(increments(client.getKey())).as(client.getKey()).isEqualTo(cycles);
            assertThat(count(client.getKey(), "ledger")).as(client.getKey()).isEqualTo(2 * cycles);
        }
    }

    @Test
    void dumpsCanBeRestored() throws Exception {
        MongoDatabase database = observer.getDatabase("node");
        Program writers = startNodeDriver();
        awaitProgress(Map.of("node", writers));
        long cyclesBeforeDump = increments("node");
        run("mongodump", "--uri", uri, "--oplog", "--out=live");
        Files.createFile(directory.resolve("stop"));
        writers.awaitSuccess();

        String hash = hash(database);
        run("mongodump", "--uri", uri, "--authenticationDatabase=admin", "--db=node", "--out=final");
        database.drop();
        run("mongorestore", "--uri", uri, "final");
        assertThat(hash(database)).isEqualTo(hash);

        database.drop();
        run("mongorestore", "--uri", uri, "--oplogReplay", "live");
        assertThat(increments("node")).isBetween(cyclesBeforeDump, count("node", "events"));
        assertThat(sum("node", "ledger", "amount")).isZero();
    }

    /** Works under load, unlike {@link TestCluster#switchover}, which waits until all nodes are in sync. */
    private void switchOverTo(TestNode successor) throws IOException {
        String request = "{\"to\":\"" + successor.name() + "\"}";
        Poll.until(
                "the switchover is allowed",
                TIMEOUT,
                () -> entry.send("POST", "/v1/cluster/switchover?dryRun=true", request)
                        .body()
                        .contains("\"allowed\":true"));
        String response = entry.send("POST", "/v1/cluster/switchover", request).body();
        Poll.until(successor + " leads; " + response, TIMEOUT, successor::isLeader);
    }

    private Program startNodeDriver() throws IOException {
        return namespace.start("node-with-mongodb", script("mongodb-writers.js"), uri);
    }

    private void awaitProgress(Map<String, Program> clients) throws IOException {
        for (Map.Entry<String, Program> client : clients.entrySet()) {
            Process process = client.getValue().process();
            long goal = count(client.getKey(), "events") + CYCLES_BETWEEN_FAULTS;
            Poll.until(
                    client.getKey() + " writes",
                    TIMEOUT,
                    () -> !process.isAlive() || count(client.getKey(), "events") >= goal);
            assertThat(process.isAlive()).as(client.getValue().output()).isTrue();
        }
    }

    private long count(String database, String collection) {
        return observer.getDatabase(database).getCollection(collection).countDocuments();
    }

    private long increments(String database) {
        return sum(database, "counters", "n");
    }

    private long sum(String database, String collection, String field) {
        return observer.getDatabase(database).getCollection(collection).find().into(new ArrayList<>()).stream()
                .mapToLong(document -> document.getInteger(field))
                .sum();
    }

    private static String hash(MongoDatabase database) {
        return database.runCommand(new Document("dbHash", 1)).getString("md5");
    }

    private String run(String... command) throws IOException, InterruptedException {
        return namespace.start(command).awaitSuccess();
    }

    /** Copies a script to the programs' directory, and returns its name. */
    private String script(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream("/clients/" + name))) {
            Files.copy(in, directory.resolve(name));
            return name;
        }
    }
}
