package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests scheduled, encrypted backups against a real S3 server that checks signatures, and their restore into a new
 * cluster.
 */
@Tag(Tags.MARIADB)
@Tag(Tags.COPIES)
class BucketIT {
    private static final String CHECKSUM_QUERY = "SELECT SHA2(content, 256) FROM shop.t ORDER BY id";

    @TempDir
    Path directory;

    @Test
    void scheduledBackupReplacesTheOlderOneInTheBucket() throws Exception {
        try (S3Server server = new S3Server(directory)) {
            fillAndBackUp(server);
            assertThat(server.bucket().resolve("prefix")).isDirectoryContaining("glob:**.gpg");
        }
    }

    @Test
    void newClusterRestoresTheBackupOfALostClusterFromTheBucket() throws Exception {
        try (S3Server server = new S3Server(directory)) {
            Path bucket = server.bucket();
            List<String> rows = fillAndBackUp(server);
            try (TestCluster cluster = startCluster(server)) {
                BackupClient backups = new BackupClient(cluster.leader().adminPort());
                JsonNode backup = backups.list().get(0);
                assertThat(backup.path("file").asText()).endsWith(".gpg");
                assertThat(backup.at("/verification/state").asText()).isEqualTo("ok");
                backups.run(BackupClient.path(backup) + "/restore", "");
                try (Connection connection = cluster.leader().connect("");
                        Statement statement = connection.createStatement()) {
                    assertThat(Engines.column(statement, CHECKSUM_QUERY)).isEqualTo(rows);
                }
                assertThat(backups.api()
                                .send("DELETE", BackupClient.path(backup), "")
                                .text())
                        .contains("holds the archive of another cluster");
                assertThat(bucket.resolve("prefix/" + backup.path("file").asText()))
                        .exists();
            }
        }
    }

    private List<String> fillAndBackUp(S3Server server) throws Exception {
        try (TestCluster cluster = startCluster(server)) {
            BackupClient backups = new BackupClient(cluster.leader().adminPort());
            Poll.until(
                    "the bucket answers",
                    BackupClient.TIMEOUT,
                    () -> backups.api()
                            .get("/v1/backups")
                            .json()
                            .path("warnings")
                            .isEmpty());
            String inTwelveHours = LocalTime.now(ZoneOffset.UTC)
                    .plusHours(12)
                    .truncatedTo(ChronoUnit.MINUTES)
                    .toString();
            backups.api().send("PUT", "/v1/backups/schedule", "{'at':'" + inTwelveHours + "'}");
            Poll.until(
                    "the first backup is created immediately",
                    BackupClient.TIMEOUT,
                    () -> backups.list().toString().contains("s3://bucket/prefix/"));
            try (Connection connection = cluster.leader().connect("");
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE DATABASE shop");
                statement.execute("CREATE TABLE shop.t (id INT PRIMARY KEY, content BLOB)");
                statement.execute("INSERT INTO shop.t SELECT seq, RANDOM_BYTES(1000) FROM shop.seq_1_to_100");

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

    private TestCluster startCluster(S3Server server) throws IOException {
        return TestCluster.builder()
                .nodes(1)
                .set(Setting.BACKUP_KEY, "a long passphrase")
                .set(Setting.BACKUP_TARGET, "s3://bucket/prefix")
                .set(Setting.BACKUP_VERIFY, "false")
                .set(Setting.BACKUP_S3_ENDPOINT, "http://127.0.0.1:" + server.port())
                .set(Setting.BACKUP_S3_ACCESS_KEY, "first")
                .set(Setting.BACKUP_S3_SECRET_KEY, "first-secret")
                .start();
    }
}
