package io.shareddb.server.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import io.shareddb.testing.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.bson.Document;
import org.bson.types.ObjectId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Upgrades a running cluster from MongoDB 7 to 8.0. {@code .ci/install-tools compat} installs both. */
@Tag(Tags.COMPAT)
@ExpectedLog(".") // The kill and the refused starts cause errors.
class MongoUpgradeIT {
    private static final Logger log = LoggerFactory.getLogger(MongoUpgradeIT.class);

    private final Set<ObjectId> acknowledged = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean stopped = new AtomicBoolean();

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void rollingUpgradeLosesNoWrite() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .mode(NodeMode.PROCESS)
                        .set(Setting.ENGINE_FAMILY, "mongodb")
                        .set(Setting.LEADER_TIMEOUT, "2s")
                        .set(Setting.ENGINE_BINARY, Mongo.path("mongod-7"))
                        .start();
                MongoClient client = Mongo.connect(cluster)) {
            MongoCollection<Document> rows = client.getDatabase("shop").getCollection("rows");
            CompletableFuture<Long> longestNanos = CompletableFuture.supplyAsync(() -> write(rows), Threads.PER_TASK);
            try {
                TestNode first = cluster.follower();
                expectRefusal(first, "mongod", "upgrade all nodes to 8.0");
                restart(cluster, first, "mongod-8.0");
                awaitStatus(cluster, "1 of 3 engines run MongoDB 8.0");
                TestNode killed = cluster.leader();
                killed.kill();
                restart(cluster, killed, "mongod-8.0");
                restart(
                        cluster,
                        cluster.nodes().stream()
                                .filter(node -> !node.equals(first) && !node.equals(killed))
                                .findAny()
                                .orElseThrow(),
                        "mongod-8.0");

                awaitStatus(cluster, "the feature compatibility version is 7.0");
                client.getDatabase("admin")
                        .runCommand(new Document("setFeatureCompatibilityVersion", "8.0").append("confirm", true));
                awaitStatus(cluster, "\"3 of 3 nodes healthy\"");
                TestNode leader = cluster.leader();
                expectRefusal(leader, "mongod-7", "cannot be downgraded");
                restart(cluster, leader, "mongod-8.0");
            } finally {
                stopped.set(true);
            }
            log.info("longest write during the upgrade: {}", Duration.ofNanos(longestNanos.get()));
            assertThat(new HashSet<>(rows.distinct("_id", ObjectId.class).into(new ArrayList<>()))
                            .containsAll(acknowledged))
                    .isTrue();
            assertThat(acknowledged).isNotEmpty();
            cluster.assertEnginesEqual();
        }
    }

    private long write(MongoCollection<Document> rows) {
        long longestNanos = 0;
        for (long lastNanos = System.nanoTime(); !stopped.get(); ) {
            ObjectId id = new ObjectId();
            try {
                rows.insertOne(new Document("_id", id));
                acknowledged.add(id);
                longestNanos = Math.max(longestNanos, System.nanoTime() - lastNanos);
                lastNanos = System.nanoTime();
            } catch (MongoException e) {
                log.info("a write failed: {}", e.toString());
            }
        }
        return longestNanos;
    }

    private static void restart(TestCluster cluster, TestNode node, String program) throws IOException {
        node.stop();
        node.set(Setting.ENGINE_BINARY, Mongo.path(program)).start();
        cluster.awaitReady();
    }

    private static void expectRefusal(TestNode node, String program, String text) throws IOException {
        node.stop();
        node.set(Setting.ENGINE_BINARY, Mongo.path(program)).start();
        Poll.until(
                () -> node + " reports: " + text + ", not: " + node.reason(),
                ReplicaSet.TIMEOUT,
                () -> node.reason().contains(text));
    }

    private static void awaitStatus(TestCluster cluster, String text) {
        Poll.until(
                "the status says: " + text,
                ReplicaSet.TIMEOUT,
                () -> cluster.leader().send("GET", "/v1/cluster", "").body().contains(text));
    }
}
