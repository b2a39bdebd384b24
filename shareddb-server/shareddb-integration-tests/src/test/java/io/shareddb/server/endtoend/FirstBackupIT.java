package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a cluster verifies the backup that it has started for its target. */
class FirstBackupIT {
    @TempDir
    Path target;

    @Test
    @Tag(Tags.COPIES)
    void followerThatCreatedTheBackupVerifiesIt() throws Exception {
        try (TestCluster cluster = builder().nodes(2).start()) {
            awaitVerifiedBackup(cluster);
        }
    }

    @Test
    @Tag(Tags.POSTGRESQL)
    void postgresqlVerifiesTheBackup() throws Exception {
        try (TestCluster cluster =
                builder().set(Setting.ENGINE_FAMILY, "postgresql").start()) {
            awaitVerifiedBackup(cluster);
        }
    }

    @Test
    @Tag(Tags.MONGODB)
    void mongodbVerifiesTheBackup() throws Exception {
        try (TestCluster cluster =
                builder().set(Setting.ENGINE_FAMILY, "mongodb").start()) {
            awaitVerifiedBackup(cluster);
        }
    }

    @Test
    @Tag(Tags.COPIES)
    @Tag(Tags.MARIADB)
    void restartVerifiesAnEarlierBackupAndTheStatusReportsAFailureUntilOnePasses() throws Exception {
        try (TestCluster cluster = builder().set(Setting.BACKUP_VERIFY, "false").start()) {
            TestNode node = cluster.leader();
            BackupClient backups = client(cluster);
            Poll.until(
                    "the target has a backup",
                    BackupClient.TIMEOUT,
                    () -> archive(backups).hasNonNull("toSeq"));
            JsonNode backup = backups.list().get(0);
            node.stop();
            Files.writeString(
                    node.directory().resolve("dumps/" + backup.path("file").asText()), "damaged");

            node.set(Setting.BACKUP_VERIFY, "true").start();
            cluster.awaitReady();
            Poll.until(
                    "the status names the backup",
                    BackupClient.TIMEOUT,
                    () -> problem(backups)
                            .contains("the verification of " + backup.path("id").asText() + " failed"));
            assertThat(backups.api().get("/v1/events").text()).contains("the damaged copy on");
            assertThat(backups.api().get("/metrics").text()).containsPattern("(?m)^shareddb_archive_problem\\S* 1");

            backups.run(BackupClient.path(backup) + "/verify", "");
            Poll.until(
                    "the status has no problem",
                    BackupClient.TIMEOUT,
                    () -> problem(backups).isEmpty());
        }
    }

    private TestCluster.Builder builder() {
        return TestCluster.builder()
                .nodes(1)
                .set(Setting.BACKUP_TARGET, target.toString())
                .set(Setting.BACKUP_ARCHIVE_DELAY, "1s");
    }

    private static void awaitVerifiedBackup(TestCluster cluster) {
        BackupClient backups = client(cluster);
        JsonNode verification =
                Poll.value(() -> "a verification has ended", BackupClient.TIMEOUT, () -> findVerification(backups));
        assertThat(verification.path("state").asText()).as("%s", verification).isEqualTo("ok");
    }

    private static Optional<JsonNode> findVerification(BackupClient backups) throws Exception {
        return backups.list().stream()
                .map(backup -> backup.path("verification"))
                .filter(verification -> verification.hasNonNull("at"))
                .findFirst();
    }

    private static BackupClient client(TestCluster cluster) {
        return new BackupClient(
                new ApiClient(cluster.leader().adminPort(), ApiClient.basic(cluster.user(), cluster.password())));
    }

    private static JsonNode archive(BackupClient backups) throws Exception {
        return backups.api().get("/v1/cluster").json().path("archive");
    }

    private static String problem(BackupClient backups) throws Exception {
        return archive(backups).path("problem").asText();
    }
}
