package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Leadership that goes to another node as planned: clients notice a pause and nothing else. */
@ParameterizedClass(name = "{0}")
@MethodSource("io.shareddb.server.endtoend.EngineChoice#all")
class TransferIT {
    private static final Logger log = LoggerFactory.getLogger(TransferIT.class);
    private static final Duration HEALED = Duration.ofSeconds(60);
    private static final int WRITERS = 6;
    private static final int ROUNDS = Integer.getInteger("shareddb.transfers", 3);

    @TempDir
    static Path directory;

    @SuppressWarnings("NullAway.Init") // by start
    private static Cluster cluster;

    @BeforeParameterizedClassInvocation
    static void start(EngineChoice engine) throws IOException {
        cluster = Cluster.start(engine, directory.resolve(engine.folder()));
        cluster.awaitReady();
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void enginesAreEqual() {
        cluster.compareEngines();
    }

    TransferIT(EngineChoice engine) {
        assertThat(engine).isNotNull();
    }

    @BeforeEach
    void healthy() {
        cluster.awaitHealthy(HEALED);
    }

    private static Launcher.Outcome command(String... arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--url", "http://127.0.0.1:" + cluster.uiPort(cluster.follower())));
        return Launcher.run(directory, all.toArray(String[]::new));
    }

    @Test
    void clientsSeeNothingButAPause() throws Exception {
        List<Long> pauses = new ArrayList<>();
        RowWriters writers = RowWriters.start(cluster, "transferred", WRITERS);
        try (writers) {
            writers.awaitAcknowledged(2_000, Duration.ofSeconds(60)); // warm
            for (int round = 0; round < ROUNDS; round++) {
                int to = cluster.follower();
                long since = System.nanoTime();
                Launcher.Outcome outcome = command("switchover", "node" + (to + 1));
                assertThat(outcome.exitCode()).as(outcome.output()).isZero();
                assertThat(outcome.output()).contains("node" + (to + 1) + " leads");
                writers.awaitAcknowledged(300, Duration.ofSeconds(30));
                assertThat(cluster.leader()).isEqualTo(to);
                pauses.add(writers.slowestSince(since).toMillis());
                Poll.until(
                        () -> "every node is ready; " + cluster.describe(),
                        HEALED,
                        () -> cluster.status(0, "/readyz") == 200
                                && cluster.status(1, "/readyz") == 200
                                && cluster.status(2, "/readyz") == 200);
            }
            writers.stop();
            Collections.sort(pauses);
            log.info("planned transfers: pauses {} ms, p50 {} ms; {}", pauses, pauses.get(pauses.size() / 2), writers);
            Engines.assertEqual(cluster); // followers may be a moment behind what was acknowledged
            for (int node : Cluster.nodes()) {
                try (Connection connection = cluster.connectEngine(node)) {
                    writers.assertHonest(connection);
                }
            }
            assertThat(writers.refusals()).as(writers.toString()).isZero();
        }
        // a quiet machine shows a tenth of that; others may build here too
        assertThat(pauses.get(pauses.size() / 2)).as("pauses in ms: " + pauses).isLessThan(3_000);
    }

    @Test
    void leaderThatStopsInOrderCostsClientsOfOtherNodesNothingButAPause() throws Exception {
        RowWriters writers = RowWriters.start(cluster, "leader_stops", WRITERS);
        try (writers) {
            writers.awaitAcknowledged(500, HEALED);
            int leader = cluster.leader();
            long before = cluster.operatorPid(leader);
            long since = System.nanoTime();
            Processes.terminate(before);
            Poll.until("it is started again", HEALED, () -> cluster.operatorPid(leader) != before);
            writers.awaitAcknowledged(300, HEALED);
            writers.stop();
            log.info(
                    "leader stopped: pause {} ms; {}",
                    writers.slowestSince(since).toMillis(),
                    writers);
            assertThat(writers.refusalsElsewhere(leader)).isEmpty();
            for (int node : Cluster.nodes()) {
                int engine = node;
                Poll.until("it is ready", HEALED, () -> cluster.status(engine, "/readyz") == 200);
            }
            Engines.assertEqual(cluster);
            try (Connection connection = cluster.connectEngine(cluster.leader())) {
                writers.assertHonest(connection);
            }
        }
    }

    @Test
    void drainedNodeDoesNotLeadUntilThatIsTakenBack() throws Exception {
        int drained = cluster.leader();
        String name = "node" + (drained + 1);
        assertThat(command("drain", name).exitCode()).isZero();
        Poll.until(
                () -> "another node leads; " + cluster.describe(),
                HEALED,
                () -> cluster.status(drained, "/primary") == 503 && cluster.leader() != drained);
        Poll.until(
                "it says so",
                HEALED,
                () -> cluster.own(drained).path("state").asText().equals("DRAINING"));
        assertThat(cluster.status(drained, "/readyz")).isEqualTo(503);
        assertThat(command("switchover", name).exitCode()).isEqualTo(7);
        assertThat(command("resume", name).exitCode()).isZero();
        cluster.awaitHealthy(HEALED);
        assertThat(command("switchover", name).exitCode()).isZero();
        assertThat(command("switchover", "nobody").output()).contains("node: nobody (expected: ");
    }

    @Test
    void globalVariablesAreTheClustersAndSurviveRestartsAndChangesOfLeader() throws Exception {
        try (Connection connection = cluster.connect(cluster.follower(), "");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE IF NOT EXISTS variables");
            statement.execute("CREATE PROCEDURE variables.p() SET GLOBAL sort_buffer_size = 400000");
            statement.execute("SET GLOBAL max_connect_errors = 123, GLOBAL sql_mode = 'ANSI_QUOTES'");
            assertThat(value(connection, "SELECT @@GLOBAL.max_connect_errors")).isEqualTo("123");
            statement.execute("CALL variables.p()");
        }
        awaitEverywhere("123 ANSI_QUOTES 400000");
        int restarted = cluster.follower();
        Processes.kill(cluster.enginePid(restarted));
        Poll.until("its engine runs again", HEALED, () -> !everywhere().contains("down"));
        cluster.awaitHealthy(HEALED);
        assertThat(command("switchover", "node" + (restarted + 1)).exitCode()).isZero();
        awaitEverywhere("123 ANSI_QUOTES 400000");
        try (Connection connection = cluster.connect(cluster.follower(), "");
                Statement statement = connection.createStatement()) {
            statement.execute("SET GLOBAL sql_mode = DEFAULT");
        }
    }

    @Test
    void eventsKeepTheirStatesWhenTheLeaderChanges() throws Exception {
        int next = cluster.follower();
        try (Connection connection = cluster.connect(next, "");
                Statement statement = connection.createStatement()) {
            String schedule = " ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' ";
            statement.execute("CREATE DATABASE jobs");
            statement.execute("CREATE EVENT jobs.a" + schedule + "DO DO 1");
            statement.execute("CREATE EVENT jobs.b" + schedule + "DISABLE DO BEGIN DO 1; END");
            statement.execute("CREATE EVENT jobs.c" + schedule + "DISABLE DO DO 1");
            statement.execute("CREATE EVENT jobs.x" + schedule + "DO DO 1");
            statement.execute("ALTER EVENT jobs.c ENABLE");
            statement.execute("ALTER EVENT jobs.x DISABLE");
            statement.execute("ALTER EVENT jobs.x RENAME TO jobs.d");
        }
        assertThat(command("switchover", "node" + (next + 1)).exitCode()).isZero();
        cluster.awaitHealthy(HEALED);
        for (int node : Cluster.nodes()) {
            try (Connection connection = cluster.connect(node, "");
                    Statement statement = connection.createStatement()) {
                assertThat(Engines.column(
                                statement, "SELECT status FROM information_schema.events ORDER BY event_name"))
                        .containsExactly("ENABLED", "DISABLED", "ENABLED", "DISABLED");
            }
        }
    }

    private static void awaitEverywhere(String values) {
        Poll.until(() -> values + " everywhere: " + everywhere(), HEALED, () -> everywhere()
                .equals(List.of(values, values, values)));
    }

    private static List<String> everywhere() {
        List<String> values = new ArrayList<>();
        for (int node : Cluster.nodes()) {
            try (Connection connection = cluster.connectEngine(node)) {
                values.add(
                        value(
                                connection,
                                "SELECT CONCAT_WS(' ', @@GLOBAL.max_connect_errors, @@GLOBAL.sql_mode, @@GLOBAL.sort_buffer_size)"));
            } catch (SQLException | IOException | InterruptedException e) {
                values.add("down");
            }
        }
        return values;
    }

    private static String value(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            assertThat(result.next()).isTrue();
            return result.getString(1);
        }
    }

    @Test
    void sessionsThatHoldNothingGoOn() throws Exception {
        int node = cluster.follower();
        List<Connection> sessions = new ArrayList<>();
        try {
            for (String sql : List.of(
                    "/*!80000 SET SESSION information_schema_stats_expiry = 0 */",
                    "SET timestamp = 5; SET timestamp = DEFAULT",
                    "SET SESSION sql_mode = 'NO_BACKSLASH_ESCAPES'; SELECT '\\'",
                    "SELECT GET_LOCK('sessions', 0); SELECT GET_LOCK('sessions', 0); SELECT RELEASE_ALL_LOCKS()",
                    "HELP 'nothing'")) {
                Connection connection = cluster.connect(node, "");
                sessions.add(connection);
                for (String one : sql.split("; ", -1)) {
                    try (Statement statement = connection.createStatement()) {
                        statement.execute(one);
                    }
                }
            }
            int to = cluster.follower();
            assertThat(command("switchover", "node" + (to + 1)).exitCode()).isZero();
            for (Connection connection : sessions) {
                assertThat(value(connection, "SELECT 1")).isEqualTo("1");
            }
        } finally {
            for (Connection connection : sessions) {
                connection.close();
            }
        }
    }
}
