package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.backup.store.DirectoryObjects;
import io.shareddb.api.admin.backup.store.ObjectStore;
import io.shareddb.api.admin.backup.store.S3Objects;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests scheduled, encrypted backups against a real S3 server that checks signatures, and their restore into a new
 * cluster.
 */
@Tag(Tags.MARIADB)
class BucketIT {
    private static final String CHECKSUM_QUERY = "SELECT SHA2(content, 256) FROM shop.t ORDER BY id";

    @TempDir
    Path directory;

    private final int port = FreePorts.allocate(1);

    @Test
    void newClusterRestoresTheBackupOfALostClusterFromTheBucket() throws Exception {
        assertThat(Processes.tryRun("rclone", "serve", "s3", "--auth-key=a,b", "--help"))
                .as("rclone 1.65 or newer is on the PATH")
                .isTrue();
        Path bucket = Files.createDirectories(directory.resolve("s3/bucket"));
        Process server = new ProcessBuilder(
                        "rclone",
                        "serve",
                        "s3",
                        "--auth-key=test-id,test-secret",
                        "--addr=127.0.0.1:" + port,
                        directory.resolve("s3").toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("s3.log").toFile())
                .start();
        try {
            List<String> rows = fillAndBackUp();
            assertUploadResumes(new S3Objects(new S3Objects.Bucket(
                    "bucket", "parts/", "http://127.0.0.1:" + port + "/", "us-east-1", "test-id", "test-secret")));
            assertUploadResumes(new DirectoryObjects(Files.createDirectory(directory.resolve("mount")), 0));
            try (TestCluster cluster = startCluster()) {
                BackupClient backups = new BackupClient(cluster.leader().adminPort());
                JsonNode backup = backups.list().get(0);
                assertThat(backup.path("file").asText()).endsWith(".gpg");
                assertThat(backup.at("/verification/state").asText()).isEqualTo("ok");
                backups.run(BackupClient.path(backup) + "/restore", "");
                try (Connection connection = cluster.leader().connect("");
                        Statement statement = connection.createStatement()) {
                    assertThat(Engines.column(statement, CHECKSUM_QUERY)).isEqualTo(rows);
                }
                assertThat(bucket.resolve("prefix/" + backup.path("file").asText()))
                        .exists();
                backups.api().send("DELETE", BackupClient.path(backup), "");
                assertThat(bucket.resolve("prefix/" + backup.path("file").asText()))
                        .doesNotExist();
            }
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    private void assertUploadResumes(ObjectStore store) throws IOException {
        byte[] content = RandomBytes.of(11_000_000);
        Path file = Files.write(directory.resolve("upload"), content);
        Path journal = Files.writeString(directory.resolve("journal"), "");
        assertThatThrownBy(() -> store.upload("large", file, journal, offset -> {
                    if (offset > 0) {
                        throw new IOException("interrupted");
                    }
                }))
                .hasMessage("interrupted");
        store.upload("large", file, journal, offset -> assertThat(offset).isPositive());
        try (InputStream rest = store.open("large", 1000)) {
            assertThat(rest).hasBinaryContent(Arrays.copyOfRange(content, 1000, content.length));
        }
    }

    private List<String> fillAndBackUp() throws Exception {
        try (TestCluster cluster = startCluster()) {
            BackupClient backups = new BackupClient(cluster.leader().adminPort());
            Poll.until("the bucket answers", BackupClient.TIMEOUT, () -> backups.api()
                    .get("/v1/backups")
                    .json()
                    .path("warnings")
                    .isEmpty());
            String inTwelveHours = LocalTime.now(ZoneOffset.UTC)
                    .plusHours(12)
                    .truncatedTo(ChronoUnit.MINUTES)
                    .toString();
            backups.api().send("PUT", "/v1/backups/schedule", "{'at':'" + inTwelveHours + "','verify':false}");
            Poll.until("the first backup is created immediately", BackupClient.TIMEOUT, () -> backups.list()
                    .toString()
                    .contains("s3://bucket/prefix/"));
            try (Connection connection = cluster.leader().connect("");
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE DATABASE shop");
                statement.execute("CREATE TABLE shop.t (id INT PRIMARY KEY, content BLOB)");
                statement.execute(
                        // Large enough for an upload in two parts.
                        "INSERT INTO shop.t SELECT seq, RANDOM_BYTES(1000) FROM shop.seq_1_to_6000");
                backups.run("/v1/backups", "{'scheduled':true,'verify':true}");
                backups.api().send("PUT", "/v1/backups/schedule", "{'keep':1}");
                Poll.until(
                        "the older backup is deleted",
                        BackupClient.TIMEOUT,
                        () -> backups.list().size() == 1);
                return Engines.column(statement, CHECKSUM_QUERY);
            }
        }
    }

    private TestCluster startCluster() throws IOException {
        return TestCluster.builder()
                .nodes(1)
                .set(Setting.BACKUP_KEY, "a long passphrase")
                .set(Setting.BACKUP_TARGET, "s3://bucket/prefix")
                .set(Setting.BACKUP_S3_ENDPOINT, "http://127.0.0.1:" + port)
                .set(Setting.BACKUP_S3_ACCESS_KEY, "test-id")
                .set(Setting.BACKUP_S3_SECRET_KEY, "test-secret")
                .start();
    }
}
