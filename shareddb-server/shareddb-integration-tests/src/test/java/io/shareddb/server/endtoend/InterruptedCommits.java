package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.mysql.cj.NativeSession;
import com.mysql.cj.jdbc.JdbcConnection;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import java.io.IOException;
import java.net.Socket;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that close their connection at a random moment during a commit, and then query a random node for the outcome.
 */
final class InterruptedCommits {
    private static final int CLIENTS = 6;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration ROUND_TIMEOUT = Duration.ofMinutes(10);

    private final TestCluster cluster;
    private final AtomicInteger lastId = new AtomicInteger();
    private final Map<Integer, ReportedOutcome> outcomes = new ConcurrentHashMap<>();
    private final AtomicInteger interruptedCount = new AtomicInteger();
    private final ExecutorService executor = Executors.newCachedThreadPool();
    private volatile boolean stopped;

    /** The reported outcome of a commit. The sequence number is empty unless the transaction committed. */
    record ReportedOutcome(String outcome, String seq) {}

    /** A fault that is injected while the clients run. */
    interface Fault {
        void inject(int number) throws Exception;
    }

    InterruptedCommits(TestCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Runs the clients until {@code interruptions} commits have received no response, and injects {@code faults} evenly
     * spaced faults. Then verifies each outcome.
     */
    void run(int interruptions, int faults, Fault fault) throws Exception {
        try {
            List<Future<?>> clients = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                Random random = new Random(client);
                clients.add(executor.submit(() -> {
                    while (!stopped && interruptedCount.get() < interruptions) {
                        commitAndDisconnect(random);
                    }
                    return null;
                }));
            }
            for (int number = 0; number < faults; number++) {
                int threshold = interruptions * (number + 1) / (faults + 1);
                Poll.until(
                        threshold + " interrupted commits",
                        ROUND_TIMEOUT,
                        () -> interruptedCount.get() >= threshold
                                || clients.stream().anyMatch(Future::isDone));
                fault.inject(number);
            }
            for (Future<?> client : clients) {
                client.get(ROUND_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        } finally {
            stopped = true;
            executor.shutdownNow();
        }
        cluster.awaitHealthy();
        verifyOutcomes();
    }

    private void commitAndDisconnect(Random random) throws Exception {
        int id = lastId.incrementAndGet();
        String token = "";
        boolean acknowledged = false;
        try (Connection connection =
                        cluster.node(random.nextInt(cluster.nodes().size())).connect("shop");
                Statement statement = connection.createStatement()) {
            statement.execute("BEGIN");
            long startNanos = System.nanoTime();
            statement.execute("INSERT INTO payments VALUES (" + id + ")");
            token = token(statement);
            long windowNanos = Math.min(2 * (System.nanoTime() - startNanos), TimeUnit.MILLISECONDS.toNanos(50));
            Socket socket = ((NativeSession)
                            connection.unwrap(JdbcConnection.class).getSession())
                    .getProtocol()
                    .getSocketConnection()
                    .getMysqlSocket();
            socket.setSoLinger(random.nextBoolean(), 0);
            Future<Boolean> commit = executor.submit(() -> statement.execute("COMMIT"));
            LockSupport.parkNanos((long) (windowNanos * Math.pow(random.nextDouble(), 3)));
            socket.close();
            commit.get();
            acknowledged = true;
        } catch (SQLException | ExecutionException | IOException e) {
            if (token.isEmpty()) {
                return; // The node is down.
            }
        }
        ReportedOutcome outcome = awaitOutcome(cluster, token, random);
        outcomes.put(id, outcome);
        if (acknowledged) {
            assertThat(outcome.outcome()).as(token).isEqualTo("committed");
        } else {
            interruptedCount.incrementAndGet();
        }
    }

    static String token(Statement statement) throws SQLException {
        return Engines.column(statement, "SELECT @@shareddb_transaction").get(0);
    }

    /** Polls random nodes, over SQL or HTTP, until the outcome is no longer pending. */
    static ReportedOutcome awaitOutcome(TestCluster cluster, String token, Random random) {
        return Poll.value(() -> "the outcome of " + token, TIMEOUT, () -> {
            int node = random.nextInt(cluster.nodes().size());
            try {
                ReportedOutcome response = random.nextInt(4) == 0
                        ? queryOverHttp(cluster, node, token)
                        : queryOverSql(cluster, node, token);
                return response.outcome().equals("pending") ? Optional.empty() : Optional.of(response);
            } catch (SQLException | IOException e) {
                return Optional.empty();
            }
        });
    }

    static ReportedOutcome queryOverHttp(TestCluster cluster, int node, String token)
            throws IOException, InterruptedException {
        JsonNode response = new ApiClient(cluster.node(node).adminPort())
                .get("/v1/outcomes/" + token)
                .json();
        return new ReportedOutcome(
                response.path("outcome").asText("pending"), response.path("seq").asText(""));
    }

    static ReportedOutcome queryOverSql(TestCluster cluster, int node, String token) throws SQLException {
        try (Connection connection = cluster.node(node).connect("");
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SHOW SHAREDDB OUTCOME '" + token + "'")) {
            assertThat(row.next()).isTrue();
            return new ReportedOutcome(row.getString("outcome"), Objects.requireNonNullElse(row.getString("seq"), ""));
        }
    }

    private void verifyOutcomes() throws Exception {
        Set<String> present;
        try (Connection connection = cluster.leader().connect("shop");
                Statement statement = connection.createStatement()) {
            present = new HashSet<>(Engines.column(statement, "SELECT id FROM payments WHERE id > 0"));
        }
        ApiClient api = new ApiClient(cluster.leader().adminPort());
        for (Map.Entry<Integer, ReportedOutcome> entry : outcomes.entrySet()) {
            String id = entry.getKey().toString();
            assertThat(entry.getValue().outcome())
                    .as("payment %s", id)
                    .isEqualTo(present.contains(id) ? "committed" : "rolled back");
            if (present.contains(id) && entry.getKey() % 20 == 0) {
                assertThat(api.get("/v1/transactions/" + entry.getValue().seq())
                                .json()
                                .at("/changes/0/key")
                                .asText())
                        .isEqualTo(id);
            }
        }
        System.out.printf(
                "%d outcomes, %d of interrupted commits, %d rolled back%n",
                outcomes.size(), interruptedCount.get(), outcomes.size() - present.size());
    }
}
