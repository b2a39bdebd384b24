package io.shareddb.server.chaos;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.bson.Document;

/**
 * The workloads of one round on MongoDB, with the cluster's default read and write concerns. The first client of each
 * workload lists all nodes in its URI, so its driver may retry on another node. The other clients list one node.
 */
final class MongoRound implements Round {
    private static final String OPTIONS = "serverSelectionTimeoutMS=5000&socketTimeoutMS=30000";
    private static final int INTERRUPTED = 11_601;

    private final TestCluster cluster;
    private final String database;
    private final List<MongoClient> nodeDrivers;
    private final MongoClient clusterDriver;
    private final MongoInserts inserts;
    private final List<MongoWorkload> workloads;
    private final List<MongoChangeStream> streams;

    MongoRound(TestCluster cluster, String database, History history) {
        this.cluster = cluster;
        this.database = database;
        this.nodeDrivers = cluster.nodes().stream()
                .map(node -> connect(cluster, List.of(node)))
                .toList();
        this.clusterDriver = connect(cluster, cluster.nodes());
        this.inserts = new MongoInserts(history);
        this.workloads = List.of(inserts, new MongoIncrements(history), new MongoTransfers(history));
        this.streams = List.of(new MongoChangeStream(history), new MongoChangeStream(history));
    }

    private static MongoClient connect(TestCluster cluster, List<TestNode> nodes) {
        String hosts = nodes.stream()
                .map(node -> node.host() + ":" + node.clientPort())
                .collect(Collectors.joining(","));
        return MongoClients.create(
                "mongodb://%s:%s@%s/?%s".formatted(cluster.user(), cluster.password(), hosts, OPTIONS));
    }

    private MongoClient driver(int client, int node) {
        return client == 0 ? clusterDriver : nodeDrivers.get(node);
    }

    @Override
    public void prepare() {
        MongoDatabase data = clusterDriver.getDatabase(database);
        data.drop();
        workloads.forEach(workload -> workload.prepare(data));
        streams.forEach(stream -> stream.prepare(data));
    }

    @Override
    public void start(Clients clients, Duration pause) {
        for (MongoWorkload workload : workloads) {
            clients.start(workload.name(), nodeDrivers.size() + 1, pause, (client, node, visit) -> {
                MongoClient driver = driver(client, node);
                while (visit.isActive() && workload.step(driver, driver.getDatabase(database), node)) {
                    visit.think();
                }
            });
        }
        clients.start(
                "watch",
                streams.size(),
                pause,
                (client, node, visit) ->
                        streams.get(client).follow(driver(client, node).getDatabase(database), node, visit));
    }

    /** Aborts the transactions of clients that lost their node. Their locks would block {@code dbHash} for a minute. */
    @Override
    public void settle() {
        Document kill =
                new Document("killAllSessions", List.of(new Document("user", cluster.user()).append("db", "admin")));
        Poll.until("the clients' sessions are killed", Duration.ofMinutes(1), () -> {
            try (MongoClient driver = connect(cluster, List.of(cluster.leader()))) {
                driver.getDatabase("admin").runCommand(kill);
                return true;
            } catch (MongoException e) {
                return e.getCode() == INTERRUPTED; // The command may kill its own session.
            }
        });
    }

    @Override
    public void check() {
        try (MongoClient driver = connect(cluster, List.of(cluster.leader()))) {
            MongoDatabase data = driver.getDatabase(database);
            workloads.forEach(workload -> workload.check(data));
            streams.forEach(stream -> stream.check(data, inserts.outcomes()));
        }
    }

    @Override
    public void dropDatabase() {
        try (MongoClient driver = connect(cluster, List.of(cluster.leader()))) {
            driver.getDatabase(database).drop();
        }
    }

    @Override
    public void close() {
        nodeDrivers.forEach(MongoClient::close);
        clusterDriver.close();
    }
}
