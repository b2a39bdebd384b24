package io.shareddb.server.copies;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.internal.Engines;
import io.shareddb.node.config.Setting;
import io.shareddb.server.endtoend.ApiClient;
import io.shareddb.server.endtoend.BackupClient;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the life cycle with snapshots of files, on the product under test. */
class MySqlFileOptionsIT extends MySqlOptions {
    MySqlFileOptionsIT() {
        super(/* copiesRows= */ false);
    }

    @Test
    @Tag(Tags.MARIADB)
    @ExpectedLog("encryption keys")
    void rebuildWithAnotherKeySkipsTheBackupThatItCannotRead() throws Exception {
        String target = Files.createDirectory(directory.resolve("target")).toString();
        try (TestCluster cluster =
                withKey("5a").set(Setting.BACKUP_TARGET, target).start()) {
            BackupClient backups = new BackupClient(
                    new ApiClient(cluster.leader().adminPort(), ApiClient.basic(cluster.user(), cluster.password())));
            backups.awaitArchived();
            cluster.leader().execute("CREATE DATABASE shop", "CREATE TABLE shop.cards ENCRYPTED=YES SELECT 1 AS n");
            backups.run("/v1/backups", "{}");
            backups.awaitArchived();
        }

        try (TestCluster cluster =
                withKey("6b").set(Setting.REBUILD_FROM, target).build()) {
            cluster.startNodes();
            cluster.awaitReady(); // The first backup has no encrypted table, and the log needs no key.
            try (Connection connection = cluster.leader().connect("shop");
                    Statement statement = connection.createStatement()) {
                assertThat(Engines.column(statement, "SELECT n FROM cards")).containsExactly("1");
            }
        }
    }

    private TestCluster.Builder withKey(String keyByte) throws IOException {
        Path keys = Files.writeString(directory.resolve("keys"), "1;" + keyByte.repeat(32) + "\n");
        return cluster()
                .nodes(1)
                .set(Setting.BACKUP_VERIFY, "false")
                .set(Setting.BACKUP_ARCHIVE_DELAY, "1s")
                .set(
                        Setting.ENGINE_OPTIONS,
                        "--plugin-load-add=file_key_management --file-key-management-filename=" + keys);
    }
}
