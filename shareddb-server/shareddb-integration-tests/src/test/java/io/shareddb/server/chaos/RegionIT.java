package io.shareddb.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.mongodb.client.MongoClient;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.log.io.Folders;
import io.shareddb.node.config.Setting;
import io.shareddb.server.endtoend.Launcher;
import io.shareddb.server.mongodb.Mongo;
import io.shareddb.server.postgresql.PostgresPrograms;
import io.shareddb.server.proxy.Programs;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the guide to a second region, with three voters and two replicas that are 80 ms away. */
@Tag(Tags.FAULTS)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@ExpectedLog({"was left behind", "reports that this cluster was recovered"})
class RegionIT {
    private static final Logger log = LoggerFactory.getLogger(RegionIT.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration ONE_WAY = Duration.ofMillis(40);

    @TempDir
    Path directory;

    @Test
    void mysql() throws Exception {
        run("mysql");
    }

    @Test
    @Tag(Tags.POSTGRESQL)
    void postgresql() throws Exception {
        run("postgresql");
    }

    @Test
    @Tag(Tags.MONGODB)
    void mongodb() throws Exception {
        run("mongodb");
    }

    private void run(String family) throws Exception {
        TestCluster cluster = TestCluster.builder()
                .nodes(5)
                .mode(NodeMode.PROCESS)
                .set(Setting.ENGINE_FAMILY, family)
                .set(Setting.CLUSTER_SIZE, "3")
                .set(Setting.INIT_DB_NAME, "drill")
                .set(Setting.LEADER_TIMEOUT, "2s")
                .set(Setting.CLIENT_TLS, "off")
                .set(
                        Setting.BACKUP_TARGET,
                        Files.createDirectory(directory.resolve("target")).toString())
                .set(Setting.BACKUP_VERIFY, "false")
                .set(Setting.BACKUP_ARCHIVE_DELAY, "3s")
                .build();
        List<TestNode> east = cluster.nodes().subList(0, 3);
        List<TestNode> west = cluster.nodes().subList(3, 5);
        try (Machines machines = Machines.withNetworks(cluster)) {
            Network network = machines.network();
            west.forEach(replica -> replica.set(Setting.NODE_KIND, "replica"));
            betweenRegions((from, to) -> network.delay(from, to, ONE_WAY));
            cluster.startNodes();
            cluster.awaitHealthy(TIMEOUT.multipliedBy(3));
            Drill drill = new Drill(family, cluster);
            drill.lose(east, west);
            betweenRegions(network::cut); // Requests to a lost region time out.
            drill.promote(west.get(1));
            network.heal();
            betweenRegions((from, to) -> network.delay(from, to, ONE_WAY));
            drill.bringBack(east);
            drill.move(west, east);
            drill.move(east, west);
        }
    }

    private static void betweenRegions(BiConsumer<Integer, Integer> change) {
        for (int east = 0; east < 3; east++) {
            for (int west = 3; west < 5; west++) {
                change.accept(east, west);
                change.accept(west, east);
            }
        }
    }

    /** The steps of one run, and the rows that the cluster must have. */
    private final class Drill {
        private final String family;
        private final TestCluster cluster;
        private final AtomicInteger nextRow = new AtomicInteger();
        private final ConcurrentSkipListMap<Integer, Instant> acknowledged = new ConcurrentSkipListMap<>();

        Drill(String family, TestCluster cluster) throws SQLException {
            this.family = family;
            this.cluster = cluster;
            if (!family.equals("mongodb")) {
                try (Connection connection = cluster.leader().connect("drill");
                        Statement statement = connection.createStatement()) {
                    statement.execute("CREATE TABLE notes (id VARCHAR(20) PRIMARY KEY)");
                }
            }
        }

        void lose(List<TestNode> voters, List<TestNode> replicas) throws Exception {
            awaitArchive();
            TestNode entry = replicas.get(1);
            assertThat(Launcher.run(entry, "cluster", "promote", "--yes", "--force")
                            .output())
                    .contains("no promotion is needed");
            whileWriting(() -> voters.stream()
                    .map(voter -> CompletableFuture.runAsync(voter::kill, task -> new Thread(task).start()))
                    .toList()
                    .forEach(CompletableFuture::join));
            for (TestNode replica : replicas) {
                replica.await(
                        "has lost all voters",
                        status -> status.path("reason").asText().contains("0 of 3 voters"));
            }
            // The network's forwarders still accept connections, as a balancer would.
            assertThat(entry.send("POST", "/v1/cluster/promotion", "").body()).contains("may be running", "force");
        }

        void promote(TestNode entry) throws Exception {
            Instant start = Instant.now();
            Launcher.Outcome promotion = Launcher.run(entry, "cluster", "promote", "--yes");
            if (promotion.output().contains("has newer commits")) { // The last upload can overtake the slow link.
                promotion = Launcher.run(entry, "cluster", "promote", "--yes", "--ignore-archive");
            }
            Duration duration = Duration.between(start, Instant.now());

            assertThat(promotion.exitCode()).as(promotion.output()).isZero();
            assertThat(cluster.findLeader()).isPresent();
            NavigableSet<Integer> kept = dump();
            Map<Integer, Instant> lost = acknowledged.tailMap(kept.last(), false);
            log.info(
                    "{} was promoted after {} ms, and lacks {} of {} commits, or {} ms: {}",
                    family,
                    duration.toMillis(),
                    lost.size(),
                    acknowledged.size(),
                    Duration.between(
                                    acknowledged.floorEntry(kept.last()).getValue(),
                                    acknowledged.lastEntry().getValue())
                            .toMillis(),
                    promotion.output());
            Instant reported = Instant.parse(
                    get(entry, "/v1/cluster/promotion").path("lastCommitAt").asText());
            assertThat(lost.values()).allSatisfy(time -> assertThat(time).isAfterOrEqualTo(reported));
            lost.clear();
            whileWriting(() -> {});
            assertNothingIsLost();
        }

        /** Starts the lost voters together, first with their old data, and then with empty directories. */
        void bringBack(List<TestNode> lost) throws Exception {
            assertThat(Launcher.run(directory, lost.get(0).environment(), "cluster", "recover")
                            .output())
                    .contains("was already recovered");
            cluster.startNodes();
            for (TestNode node : lost) {
                node.await("is refused", status -> {
                    assertThat(status.path("state").asText()).isNotEqualTo("LEADING");
                    return status.path("reason").asText().contains("was left behind");
                });
            }
            for (TestNode node : lost) {
                node.stop();
                Folders.delete(node.directory());
                node.set(Setting.NODE_KIND, "replica");
            }
            awaitArchive();
            cluster.startNodes();
            assertNothingIsLost();
        }

        void move(List<TestNode> from, List<TestNode> to) throws Exception {
            whileWriting(() -> {
                restartAs("full", to);
                restartAs("full", from); // A promoted node ignores NODE_KIND=replica until then.
                restartAs("replica", from);
            });
            assertThat(cluster.leader()).isIn(to);
            assertNothingIsLost();
            for (TestNode node : from) {
                node.suspendEngine();
            }
            whileWriting(() -> {}); // The engines of the other region count toward no quorum.
            from.forEach(TestNode::resumeEngine);
        }

        private void restartAs(String kind, List<TestNode> nodes) throws IOException {
            for (TestNode node : nodes) {
                if (!kind.equals(node.environment().get("NODE_KIND"))) {
                    node.stop();
                    node.set(Setting.NODE_KIND, kind).start();
                    cluster.awaitReady();
                    node.await(
                            "is a " + kind,
                            status -> status.path("votes").asText().equals(String.valueOf(kind.equals("full"))));
                }
            }
        }

        private void awaitArchive() {
            long seq = cluster.leader().committedSeq();
            Poll.until(
                    "the target can rebuild transaction " + seq,
                    TIMEOUT,
                    () -> get(cluster.leader(), "/v1/cluster")
                                    .at("/archive/toSeq")
                                    .asLong(-1)
                            >= seq);
        }

        private void assertNothingIsLost() throws Exception {
            cluster.assertEnginesEqual();
            assertThat(acknowledged.keySet()).allMatch(dump()::contains);
        }

        /** Runs {@code step} after the first hundred commits of a client that follows the leader. */
        private void whileWriting(Step step) throws Exception {
            int before = acknowledged.size();
            AtomicBoolean running = new AtomicBoolean(true);
            Thread writer = new Thread(() -> Poll.until("the step ends", TIMEOUT.multipliedBy(7), () -> {
                if (running.get()) {
                    write(cluster.findLeader().orElseThrow(), running);
                }
                return true;
            }));
            writer.start();
            try {
                Poll.until("the client commits", TIMEOUT, () -> acknowledged.size() >= before + 100);
                step.run();
            } finally {
                running.set(false);
                writer.join();
            }
        }

        private void write(TestNode node, AtomicBoolean running) throws SQLException {
            if (family.equals("mongodb")) {
                try (MongoClient client = Mongo.connect(node, "&serverSelectionTimeoutMS=2000")) {
                    repeat(
                            running,
                            id -> client.getDatabase("drill")
                                    .getCollection("notes")
                                    .insertOne(new Document("_id", id)));
                }
            } else {
                try (Connection connection = node.connect("drill");
                        Statement statement = connection.createStatement()) {
                    repeat(running, id -> statement.execute("INSERT INTO notes VALUES ('" + id + "')"));
                }
            }
        }

        private void repeat(AtomicBoolean running, Insert insert) throws SQLException {
            while (running.get()) {
                int row = nextRow.incrementAndGet();
                insert.run("row-" + row);
                acknowledged.put(row, Instant.now());
                LockSupport.parkNanos(10_000_000); // The think time leaves the processors to five nodes.
            }
        }

        /** Returns the rows that the engine's own dump program finds. */
        private NavigableSet<Integer> dump() throws Exception {
            TestNode node = cluster.leader();
            Path file = directory.resolve("dump");
            List<String> command = switch (family) {
                case "mongodb" ->
                    List.of(
                            "mongodump",
                            "--uri",
                            node.connectionString(),
                            "--authenticationDatabase=admin",
                            "--db=drill",
                            "--archive=" + file);
                case "postgresql" ->
                    List.of(
                            PostgresPrograms.find(PostgresPrograms.EMBEDDED, "pg_dump")
                                    .toString(),
                            "--file=" + file,
                            "postgresql://" + cluster.user() + ":" + cluster.password() + "@" + node.host() + ":"
                                    + node.clientPort() + "/drill");
                default ->
                    List.of(
                            "mariadb-dump",
                            "--no-defaults",
                            "--skip-ssl",
                            "--single-transaction",
                            "--host=" + node.host(),
                            "--port=" + node.clientPort(),
                            "--user=" + cluster.user(),
                            "--password=" + cluster.password(),
                            "--result-file=" + file,
                            "drill");
            };
            Programs.Result result = Programs.execute(directory, "", command);
            assertThat(result.exitCode()).as(result.output()).isZero();
            return Pattern.compile("row-(\\d+)")
                    .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                    .results()
                    .map(row -> Integer.valueOf(row.group(1)))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private static JsonNode get(TestNode node, String path) throws IOException {
        return new JsonMapper().readTree(node.send("GET", path, "").body());
    }

    private interface Step {
        void run() throws Exception;
    }

    private interface Insert {
        void run(String id) throws SQLException;
    }
}
