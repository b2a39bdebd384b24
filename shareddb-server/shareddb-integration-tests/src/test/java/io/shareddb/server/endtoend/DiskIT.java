package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.peer.NodeStatus.DiskLevel;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node whose disk fills up. */
@Tag(Tags.SOAK) // Mounts file systems.
@ExpectedLog("stores no writes until space is freed")
class DiskIT {

    private static final int MEGABYTE = 1 << 20;

    @TempDir
    Path directory;

    @Test
    void writesAreRefusedBeforeTheDiskIsFullAndResumeAutomatically() throws Exception {

        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 1_000);
                TestCluster cluster = TestCluster.builder()
                        .nodes(1)
                        .directory(disk.path())
                        .set(Setting.DISK_WARN, "300MB")
                        .set(Setting.DISK_REFUSE, "200MB")
                        .start()) {
            TestNode node = cluster.leader();
            node.execute("CREATE DATABASE test");
            try (Connection connection = node.connect("test", "&socketTimeout=60000");
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE large (id INT PRIMARY KEY AUTO_INCREMENT, v LONGBLOB)");
                statement.execute("CREATE TABLE small (id INT PRIMARY KEY AUTO_INCREMENT, v INT)");
                int rows = fillUntilRefused(connection);
                assertThat(node.status().at("/disk/level").asText()).isEqualToIgnoringCase(DiskLevel.REFUSE.name());
                assertThat(disk.freeBytes()).isGreaterThan(100L * MEGABYTE);
                assertThat(Engines.column(statement, "SELECT COUNT(*) FROM large"))
                        .containsExactly(String.valueOf(rows));

                disk.fill(); // Another process uses up the remaining space. The node must keep working.
                assertThat(Engines.column(statement, "SELECT COUNT(*) FROM large"))
                        .containsExactly(String.valueOf(rows));
                disk.removeFiller();

                statement.execute("DROP TABLE large");
                Poll.until(() -> "writes resume: " + node.status(), Duration.ofMinutes(1), () -> {
                    statement.execute("INSERT INTO small (v) VALUES (1)");
                    return true;
                });
            }
        }
    }

    @Test
    @Tag(Tags.MARIADB)
    void backupOrRestoreThatRunsOutOfSpaceLeavesNoFiles() throws Exception {

        NodeLayout layout = new NodeLayout(directory.resolve("node1"));
        try (SmallDisk dumps = SmallDisk.mount(layout.dumps(), 248);
                SmallDisk scratch = SmallDisk.mount(layout.scratch(), 1_000);
                TestCluster cluster = TestCluster.builder()
                        .nodes(1)
                        .directory(directory)
                        .set(Setting.DISK_REFUSE, "128MB")
                        .start()) {
            BackupClient backups = new BackupClient(cluster.leader().adminPort());
            try (Connection connection = cluster.leader().connect("");
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE DATABASE shop");
                statement.execute("CREATE TABLE shop.t (PRIMARY KEY (seq)) SELECT seq, RANDOM_BYTES(1000) v FROM"
                        + " shop.seq_1_to_10000");
                assertThat(backups.awaitFailure(backups.api().send("POST", "/v1/backups", "")))
                        .contains("MB free");
                try (Stream<Path> leftovers = Files.walk(dumps.path())) {
                    assertThat(leftovers.filter(Files::isRegularFile)).isEmpty();
                }

                String seq = Engines.column(statement, "SELECT @@shareddb_seq").get(0);
                statement.execute("TRUNCATE shop.t");
                statement.execute("LOCK TABLES shop.t WRITE");
                ApiClient.Response restore =
                        backups.api().send("POST", "/v1/restore", BackupClient.rollbackRequest(seq, "shop"));
                Poll.until(
                        "the restore waits",
                        BackupClient.TIMEOUT,
                        () -> !Engines.column(
                                        statement,
                                        "SELECT id FROM information_schema.processlist WHERE info LIKE 'LOCK TABLES%'")
                                .isEmpty());
                scratch.fill();
                statement.execute("UNLOCK TABLES");
                assertThat(backups.awaitFailure(restore)).contains("MB free", "Nothing was changed");
                assertThat(Engines.column(statement, "SELECT COUNT(*) FROM shop.t"))
                        .containsExactly("0");
                scratch.removeFiller();
                try (Stream<Path> leftovers = Files.walk(scratch.path())) {
                    assertThat(leftovers).allMatch(layout.scratch()::startsWith, "a directory of the empty volume");
                }
            }
        }
    }

    /** Inserts rows until the node refuses a write, and returns the number of inserted rows. */
    private static int fillUntilRefused(Connection connection) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO large (v) VALUES (?)")) {
            insert.setBytes(1, RandomBytes.of(MEGABYTE));
            for (int rows = 0; rows < 1_000; rows++) {
                try {
                    insert.executeUpdate();
                } catch (SQLException e) {
                    assertThat(e.getErrorCode()).as(e.getMessage()).isEqualTo(1021);
                    return rows;
                }
            }
        }
        throw new AssertionError("the disk was not full after 1,000 rows of 1 MB");
    }
}
