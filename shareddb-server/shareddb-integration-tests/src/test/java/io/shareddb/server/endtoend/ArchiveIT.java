package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.log.io.Folders;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the archived log and the rebuild on a real engine, with a directory as the target. {@code ArchiverTest}, {@code
 * ContinuousArchiveTest} and {@code RebuildSourceTest} test the decisions. {@code bench/drill.py} tests three nodes of
 * each family with a bucket.
 */
@Tag(Tags.MARIADB)
@Tag(Tags.COPIES)
class ArchiveIT {
    private static final String KEY = "a long passphrase";

    @TempDir
    Path directory;

    @BeforeEach
    void createTarget() throws IOException {
        Files.createDirectory(target());
    }

    @Test
    @Tag(Tags.CI)
    void rebuildReachesTheRequestedStateOrNamesTheLastRecoverableOne() throws Exception {
        List<Long> seqs = new ArrayList<>();
        Instant afterFirstRow;
        try (TestCluster cluster = archivingCluster().start()) {
            TestNode node = cluster.leader();
            awaitArchived(node);
            node.execute("CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY)");
            seqs.add(insertAndArchive(node, 1));
            afterFirstRow = Instant.now();
            Poll.until(
                    "the archive has passed that time",
                    BackupClient.TIMEOUT,
                    () -> Instant.parse(archive(node).path("to").asText()).isAfter(afterFirstRow));
            seqs.add(insertAndArchive(node, 2));

            Path away = Files.move(target(), directory.resolve("away"));
            node.execute("INSERT INTO shop.t VALUES (3)");
            awaitProblem(node, "is not a directory");
            Files.move(away, target());
            awaitArchived(node);
            verifyWithADamagedCopy(node);
        }
        assertThat(rebuiltRows(afterFirstRow.toString())).containsExactly("1");

        try (TestCluster successor = archivingCluster()
                .set(Setting.REBUILD_FROM, target().toString())
                .start()) {
            assertThat(rows(successor)).containsExactly("1", "2", "3");
            awaitArchived(successor.leader());
            assertThat(target().resolve("log/000002")).isDirectory();
        }

        Path damaged = excerptOf(seqs.get(1));
        damage(damaged);
        assertThat(refusal("1:" + seqs.get(1)))
                .contains(damaged.getFileName() + " is damaged", "REBUILD_AT=1:" + seqs.get(0));
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void rebuildBringsBackTheSettingsThatChangedAfterTheBackup() throws Exception {
        try (TestCluster cluster = archivingCluster().start()) {
            TestNode node = cluster.leader();
            awaitArchived(node);
            new ApiClient(node.adminPort()).send("PATCH", "/v1/settings", "{'ALLOWED_CLIENTS': '127.0.0.1'}");
            node.execute("SET GLOBAL time_zone = '+05:00'", "CREATE DATABASE shop");
            awaitArchived(node);
        }

        try (TestCluster rebuilt = rebuildingCluster("latest").start();
                Connection connection = rebuilt.leader().connect("shop");
                Statement statement = connection.createStatement()) {
            JsonNode access = new ApiClient(rebuilt.leader().adminPort())
                    .get("/v1/access")
                    .json();
            assertThat(access.path("rules").findValuesAsText("address")).containsExactly("127.0.0.1");
            assertThat(Engines.column(statement, "SELECT @@global.time_zone")).containsExactly("+05:00");
        }
    }

    @Test
    void singleNodeBacksUpAfterAStatementThatNoBranchOrRebuildReplaysSilently() throws Exception {
        long seq;
        List<String> original;
        try (TestCluster cluster = archivingCluster().start()) {
            TestNode node = cluster.leader();
            BackupClient backups = new BackupClient(node.adminPort());
            awaitArchived(node);
            node.execute(
                    "CREATE DATABASE shop",
                    "CREATE TABLE shop.t (n INT)",
                    "INSERT INTO shop.t VALUES (1), (2)",
                    """
                    CREATE PROCEDURE shop.migrate() BEGIN
                      SET @ddl = CONCAT('ALTER TABLE t ', 'ADD id CHAR(36) DEFAULT (UUID())');
                      PREPARE ddl FROM @ddl;
                      EXECUTE ddl;
                      INSERT INTO t (n) VALUES (3);
                    END""",
                    "CALL shop.migrate()");
            seq = node.committedSeq() - 1;
            original = rows(cluster);
            Poll.until(
                    "the target has a backup from after the change",
                    Duration.ofSeconds(30),
                    () -> backups.list().stream()
                            .filter(backup -> backup.path("name").asText().equals("after-schema-change"))
                            .anyMatch(backup -> Files.exists(
                                    target().resolve(backup.path("id").asText() + ".json"))));
            assertThat(backups.awaitFailure(backups.api().send("POST", "/v1/branches", "{'at':'" + seq + "'}")))
                    .contains("other rows than the original in shop.t");
            awaitArchived(node);
        }
        assertThat(rebuiltRows("latest")).isEqualTo(original);
        assertThat(refusal("1:" + seq))
                .contains("shop.t", "REBUILD_ACCEPT_RECOMPUTED=true", "REBUILD_AT=1:" + (seq - 1));
        try (TestCluster cluster = rebuildingCluster("1:" + seq)
                .set(Setting.REBUILD_ACCEPT_RECOMPUTED, "true")
                .start()) {
            assertThat(rows(cluster)).hasSize(2);
        }
    }

    @Test
    void replicaOnLinkedFoldersIsPromotedBehindTheArchiveOnlyByChoice() throws Exception {
        try (TestCluster cluster = archivingCluster()
                .nodes(2)
                .mode(NodeMode.PROCESS)
                .set(Setting.CLUSTER_SIZE, "1")
                .build()) {
            TestNode voter = cluster.node(0);
            TestNode replica = cluster.node(1).set(Setting.NODE_KIND, "replica");
            for (String name : List.of("data", "log", "history", "scratch", "dumps", "files", "tmp")) {
                Files.createDirectories(directory.resolve(name + "/lost+found"));
                Files.createSymbolicLink(
                        Files.createDirectories(replica.directory()).resolve(name), directory.resolve(name));
            }
            cluster.startNodes();
            cluster.awaitReady();
            voter.execute("CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY)");
            insertAndArchive(voter, 1);
            Launcher.Outcome reseed = Launcher.run(voter, "node", "reseed", replica.name(), "--yes", "--wait");
            assertThat(reseed.exitCode()).as(reseed.output()).isZero();
            cluster.awaitApplied();
            assertThat(replica.directory().resolve("data")).isSymbolicLink();
            Poll.until(
                    "the replica knows the target",
                    BackupClient.TIMEOUT,
                    () -> Files.exists(replica.directory().resolve("archive.json")));

            replica.stop();
            insertAndArchive(voter, 2);
            voter.kill();
            replica.start();
            Poll.until(
                    "the archive prevents the promotion",
                    BackupClient.TIMEOUT,
                    () -> replica.send("POST", "/v1/cluster/promotion?force=true", "")
                            .body()
                            .contains("has newer commits"));

            Launcher.Outcome promotion = Launcher.run(replica, "cluster", "promote", "--yes", "--ignore-archive");
            assertThat(promotion.exitCode()).as(promotion.output()).isZero();
            assertThat(rows(cluster)).containsExactly("1");
        }
    }

    @Test
    void restoreAfterAReturnToOldDisksIgnoresTheBackupsOfTheLostHistory() throws Exception {
        try (TestCluster cluster = archivingCluster().start()) {
            TestNode node = cluster.leader();
            BackupClient backups = new BackupClient(node.adminPort());
            Path disks = node.directory();
            Path snapshot = directory.resolve("snapshot");
            node.execute("CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY)");
            awaitArchived(node);
            node.stop();
            assertThat(new ProcessBuilder("cp", "-a", disks.toString(), snapshot.toString())
                            .start()
                            .waitFor())
                    .isZero();
            node.start();
            cluster.awaitReady();
            insertAndArchive(node, 1);
            backups.run("/v1/backups", "");
            node.stop();
            Folders.delete(disks);
            Files.move(snapshot, disks);
            node.start();
            // An internal error before the log has started would be logged, and so fail the test.
            Poll.until(
                    "the node lists its backups",
                    BackupClient.TIMEOUT,
                    () -> node.send("GET", "/v1/backups", "").statusCode() == 200);
            cluster.awaitReady();

            for (int id = 11; id <= 15; id++) {
                node.execute("INSERT INTO shop.t VALUES (" + id + ")");
            }
            long seq = node.committedSeq();
            node.execute("DROP TABLE shop.t");
            backups.rollBack(String.valueOf(seq), "shop");
            assertThat(rows(cluster)).containsExactly("11", "12", "13", "14", "15");
            assertThat(backups.awaitFailure(backups.api().send("POST", "/v1/backups", "")))
                    .contains("has transactions that this cluster lacks");
        }
        assertThat(rebuiltRows("latest")).containsExactly("1");
    }

    @Test
    void outageOfTheTargetStopsNoWriteAndALongOneLeavesAReportedGap() throws Exception {
        Path away = directory.resolve("away");
        long seqInGap;
        try (TestCluster cluster =
                archivingCluster().set(Setting.HISTORY_RETENTION_SIZE, "16MB").start()) {
            TestNode node = cluster.leader();
            node.execute("CREATE DATABASE shop", "CREATE TABLE shop.t (id INT PRIMARY KEY, content LONGBLOB)");
            awaitArchived(node);

            Files.move(target(), away);
            node.execute("INSERT INTO shop.t (id) VALUES (1)");
            awaitProblem(node, "is not a directory");
            Files.move(away, target());
            assertThat(awaitArchived(node).path("gaps").asInt()).isZero();

            Files.move(target(), away);
            awaitProblem(node, "is not a directory");
            node.execute("INSERT INTO shop.t (id) VALUES (2)");
            seqInGap = node.committedSeq();
            Poll.until("retention has deleted that transaction", BackupClient.TIMEOUT, () -> {
                node.execute(Collections.nCopies(
                                200, "REPLACE INTO shop.t VALUES (3, CONCAT(RANDOM_BYTES(1000), REPEAT(UUID(), 500)))")
                        .toArray(String[]::new));
                return view(node).at("/oldest/seq").asLong() > seqInGap + 1;
            });
            Files.move(away, target());
            assertThat(awaitArchived(node).path("gaps").asInt()).isOne();
            assertThat(node.send("GET", "/v1/events", "").body()).contains("The archive has a gap");
        }
        assertThat(rebuiltRows("latest")).containsExactly("1", "2", "3");
        assertThat(refusal("1:" + seqInGap)).contains("cannot be reached", "last recoverable point");
    }

    /** The later rebuilds have no other backup, so they show that the verification has replaced the copy. */
    private void verifyWithADamagedCopy(TestNode node) throws Exception {
        BackupClient backups = new BackupClient(node.adminPort());
        JsonNode backup = backups.list().get(0);
        damage(target().resolve(backup.path("file").asText()));
        backups.run(BackupClient.path(backup) + "/verify", "");
        assertThat(node.send("GET", "/v1/events", "").body()).contains("was missing or damaged");
    }

    private static void damage(Path file) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[content.length / 2] ^= 1;
        Files.write(file, content);
    }

    private Path target() {
        return directory.resolve("target");
    }

    private TestCluster.Builder archivingCluster() {
        return TestCluster.builder()
                .nodes(1)
                .set(Setting.BACKUP_KEY, KEY)
                .set(Setting.BACKUP_TARGET, target().toString())
                .set(Setting.BACKUP_VERIFY, "false")
                .set(Setting.BACKUP_ARCHIVE_DELAY, "1s");
    }

    private static JsonNode view(TestNode node) throws Exception {
        return new ApiClient(node.adminPort()).get("/v1/cluster").json();
    }

    private static JsonNode archive(TestNode node) throws Exception {
        return view(node).path("archive");
    }

    private static JsonNode awaitArchived(TestNode node) {
        long seq = node.committedSeq();
        return Poll.value(
                () -> "the target has transaction " + seq,
                BackupClient.TIMEOUT,
                () -> Optional.of(archive(node))
                        .filter(status -> status.path("toSeq").asLong(-1) >= seq
                                && status.path("problem").asText().isEmpty()));
    }

    private static void awaitProblem(TestNode node, String text) {
        Poll.until(
                "the health says: " + text,
                BackupClient.TIMEOUT,
                () -> view(node).path("health").toString().contains(text));
    }

    private static long insertAndArchive(TestNode node, int id) throws SQLException {
        node.execute("INSERT INTO shop.t VALUES (" + id + ")");
        return awaitArchived(node).path("toSeq").asLong();
    }

    /** Returns the first excerpt that ends with the given transaction. */
    private Path excerptOf(long seq) throws IOException {
        try (Stream<Path> files = Files.list(target().resolve("log/000001"))) {
            return files.filter(file -> file.toString().matches(".*-" + seq + "-\\d+\\.log"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
    }

    private TestCluster.Builder rebuildingCluster(String at) {
        return TestCluster.builder()
                .nodes(1)
                .set(Setting.BACKUP_KEY, KEY)
                .set(Setting.REBUILD_FROM, target().toString())
                .set(Setting.REBUILD_AT, at);
    }

    private List<String> rebuiltRows(String at) throws Exception {
        try (TestCluster cluster = rebuildingCluster(at).start()) {
            return rows(cluster);
        }
    }

    private static List<String> rows(TestCluster cluster) throws Exception {
        try (Connection connection = cluster.leader().connect("shop");
                Statement statement = connection.createStatement()) {
            return Engines.column(statement, "SELECT id FROM t ORDER BY id");
        }
    }

    private String refusal(String at) throws Exception {
        try (TestCluster cluster = rebuildingCluster(at).build()) {
            Launcher.Outcome outcome = Launcher.run(directory, cluster.node(0).environment(), "server");
            assertThat(outcome.exitCode()).as(outcome.output()).isEqualTo(5);
            return outcome.output();
        }
    }
}
