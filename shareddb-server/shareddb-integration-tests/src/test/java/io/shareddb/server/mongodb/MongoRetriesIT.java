package io.shareddb.server.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Updates;
import com.mongodb.event.CommandFailedEvent;
import com.mongodb.event.CommandListener;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.bson.BsonInt32;
import org.bson.Document;
import org.junit.jupiter.api.Test;

/** Changes the primary under clients on every node. The proxies must hide that, without a retry by the driver. */
@OnMongoFaultCluster
class MongoRetriesIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final TestCluster cluster;
    private final List<Worker> workers = new ArrayList<>();
    private volatile boolean stopped;

    MongoRetriesIT(TestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void changesOfThePrimaryFailNoWriteAndEndNoStream() throws Exception {
        try {
            cluster.nodes().forEach(node -> workers.add(new Worker(node)));
            awaitProgress();
            switchOver();
            switchOver();
            awaitProgress();
            cluster.leader().killEngine();
            awaitProgress();
        } finally {
            stopped = true;
        }
        for (Worker worker : workers) {
            worker.done.join();
            assertThat(worker.failedCommands).doesNotContain("update", "find", "aggregate");
        }
        cluster.awaitReady();
    }

    @Test
    void concurrentChangesOfOneSecretGetDistinctVersions() throws Exception {
        List<Callable<String>> changes = new ArrayList<>();
        for (TestNode node : cluster.nodes()) {
            changes.addAll(Collections.nCopies(
                    2,
                    () -> node.send("PUT", "/v1/secrets/raced", "{\"value\":\"x\"}")
                            .body()));
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        threads.invokeAll(changes);
        threads.shutdown();

        assertThat(cluster.follower().send("GET", "/v1/secrets/raced", "").body())
                .contains("\"version\":" + changes.size());
    }

    /** Does not wait until the followers have caught up, which never happens under load. */
    private void switchOver() throws IOException {
        TestNode former = cluster.leader();
        Poll.until(
                "a switchover is allowed",
                TIMEOUT,
                () -> former.send("POST", "/v1/cluster/switchover?dryRun=true", "{}")
                        .body()
                        .contains("\"allowed\":true"));
        String response = former.send("POST", "/v1/cluster/switchover", "{\"force\":true}")
                .body();
        Poll.until(
                "another node leads; " + response,
                TIMEOUT,
                () -> !cluster.leader().equals(former));
    }

    private void awaitProgress() throws InterruptedException {
        for (Worker worker : workers) {
            worker.cycles.drainPermits();
            assertThat(worker.cycles.tryAcquire(5, TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("%s", worker.done)
                    .isTrue();
        }
    }

    private final class Worker implements CommandListener {
        private final Semaphore cycles = new Semaphore(0);
        private final Set<String> failedCommands = ConcurrentHashMap.newKeySet();
        private final CompletableFuture<Void> done;

        Worker(TestNode node) {
            done = CompletableFuture.runAsync(() -> run(node), task -> new Thread(task).start());
        }

        private void run(TestNode node) {
            MongoClientSettings settings = MongoClientSettings.builder()
                    .applyConnectionString(new ConnectionString(node.connectionString()))
                    .addCommandListener(this)
                    .build();
            try (MongoClient client = MongoClients.create(settings);
                    ClientSession session = client.startSession()) {
                MongoCollection<Document> counter =
                        client.getDatabase("retries").getCollection("counter" + node.index());
                MongoCollection<Document> ledger = client.getDatabase("retries").getCollection("ledger" + node.index());
                counter.insertOne(new Document("n", 0));
                int n = 0;
                try (var stream = counter.watch(List.of(Document.parse("{$match: {operationType: 'update'}}")))
                        .cursor()) {
                    while (!stopped) {
                        n++;
                        counter.updateOne(session, new Document(), Updates.inc("n", 1));
                        assertThat(counter.find(session).first()).containsEntry("n", n);
                        session.withTransaction(() -> ledger.insertOne(session, new Document()));
                        assertThat(Objects.requireNonNull(stream.next().getUpdateDescription())
                                        .getUpdatedFields())
                                .containsEntry("n", new BsonInt32(n));
                        cycles.release();
                    }
                }
                assertThat(ledger.countDocuments(session)).isEqualTo(n);
                counter.drop();
                ledger.drop();
            }
        }

        @Override
        public void commandFailed(CommandFailedEvent event) {
            failedCommands.add(event.getCommandName());
        }
    }
}
