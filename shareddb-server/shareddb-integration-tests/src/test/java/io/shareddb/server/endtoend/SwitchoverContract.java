package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The commands that a switchover admits and holds, which are the same in each engine family. */
public abstract class SwitchoverContract {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration SWITCHOVER_WAIT = Duration.ofSeconds(3);

    private final TestCluster cluster;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicBoolean running = new AtomicBoolean(true);
    private final AtomicInteger lastId = new AtomicInteger();

    /** A logged-in client of the test's own database. */
    public interface Client extends AutoCloseable {
        /** Creates a table or a collection whose rows have an integer key. */
        void create(String table) throws SQLException;

        void drop(String table) throws SQLException;

        void begin() throws SQLException;

        void commit() throws SQLException;

        void insert(String table, int id) throws SQLException;

        long count(String table) throws SQLException;

        @Override
        void close() throws SQLException;
    }

    protected SwitchoverContract(TestCluster cluster) {
        this.cluster = cluster;
    }

    /** Opens a client that shares no connection with any other client. */
    protected abstract Client connect(TestNode node) throws SQLException;

    @AfterEach
    void stopClients() {
        running.set(false);
        threads.shutdownNow();
    }

    @Test
    void switchoverAdmitsTheNewConnectionsThatOpenTransactionsNeed() throws Exception {
        TestNode leader = cluster.leader();
        try (Client client = connect(leader)) {
            client.create("orders");
        }
        cluster.awaitHealthy();
        List<Future<Void>> applications = new ArrayList<>();
        for (TestNode node : cluster.nodes()) {
            applications.add(threads.submit(() -> serveRequests(node)));
        }
        Poll.until("the applications work", TIMEOUT, () -> lastId.get() > 12);

        JsonNode switchover = switchOverWithoutForce();

        running.set(false);
        for (Future<Void> application : applications) {
            application.get();
        }
        assertThat(switchover.path("state").asText()).as("%s", switchover).isEqualTo("done");
        cluster.awaitHealthy();
        assertThat(cluster.leader()).isNotSameAs(leader);
        try (Client client = connect(cluster.leader())) {
            assertThat(client.count("orders")).isEqualTo(lastId.get());
        }
    }

    /** Each transaction can end only after a new connection has logged in, read and written, as in a growing pool. */
    private Void serveRequests(TestNode node) throws SQLException {
        try (Client outer = connect(node)) {
            while (running.get()) {
                outer.begin();
                outer.insert("orders", lastId.incrementAndGet());
                try (Client inner = connect(node)) {
                    inner.count("orders");
                    inner.insert("orders", lastId.incrementAndGet());
                }
                outer.commit();
            }
        }
        return null;
    }

    @Test
    void switchoverHoldsDdlWhileItWaitsForATransaction() throws Exception {
        try (Client blocker = connect(cluster.follower())) {
            blocker.create("invoices");
            blocker.begin();
            blocker.insert("invoices", 1);
            Future<Duration> longestDdl = threads.submit(this::repeatDdl);

            JsonNode switchover = switchOverWithoutForce();

            running.set(false);
            blocker.commit();
            assertThat(switchover.toString()).contains("has had an open transaction");
            // The last quarter of an attempt holds every command.
            assertThat(longestDdl.get()).isGreaterThan(SWITCHOVER_WAIT.dividedBy(2));
        }
    }

    /** Returns the longest time for creating and dropping a table. */
    private Duration repeatDdl() throws SQLException {
        long longestNanos = 0;
        try (Client client = connect(cluster.leader())) {
            while (running.get()) {
                long startNanos = System.nanoTime();
                client.create("scratch");
                client.drop("scratch");
                longestNanos = Math.max(longestNanos, System.nanoTime() - startNanos);
            }
        }
        return Duration.ofNanos(longestNanos);
    }

    /** Returns the operation after it has ended. */
    private JsonNode switchOverWithoutForce() throws Exception {
        ApiClient api =
                new ApiClient(cluster.leader().adminPort(), ApiClient.basic(cluster.user(), cluster.password()));
        Poll.until(
                "a follower can take over",
                TIMEOUT,
                () -> api.send("POST", "/v1/cluster/switchover?dryRun=true", "{}")
                        .text()
                        .contains("\"allowed\":true"));
        ApiClient.Response started = api.send("POST", "/v1/cluster/switchover", "{}");
        assertThat(started.status()).as(started.text()).isEqualTo(202);
        String path =
                "/v1/operations/" + started.json().path("operation").path("id").asText();
        return Poll.value(
                () -> "the switchover has ended",
                TIMEOUT,
                () -> Optional.of(api.get(path).json())
                        .filter(operation -> Set.of("done", "failed")
                                .contains(operation.path("state").asText())));
    }
}
