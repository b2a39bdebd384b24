package io.shareddb.server.copies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.node.config.Setting;
import io.shareddb.server.endtoend.ApiClient;
import io.shareddb.server.endtoend.BackupClient;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends data that depends on {@code ENGINE_OPTIONS} through each operation that starts another engine. */
@Tag(Tags.COPIES)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@SuppressWarnings("NullAway.Init") // JUnit sets the directory.
abstract class OptionsLifeCycle {
    @TempDir
    Path directory;

    /** The port and the account of an engine on loopback. */
    record Login(int port, String user, String password) {}

    /** Returns a builder that selects the engine, without any options. */
    abstract TestCluster.Builder cluster();

    /** Gives a new node the options. */
    abstract void configure(TestNode node) throws Exception;

    /** Returns the options that a backup must record. */
    abstract List<String> requiredOptions();

    /** Writes the data that the backup holds. */
    abstract void writeBeforeBackup(TestNode leader) throws Exception;

    /** Writes the data that only the log holds. */
    abstract void writeAfterBackup(TestNode leader) throws Exception;

    abstract void damage(TestNode leader) throws Exception;

    /** Asserts that an engine has the data of both writes. */
    abstract void assertData(Login engine) throws Exception;

    /** Asserts that the options are in effect on a node's own engine. */
    abstract void assertOptionsApply(TestNode node) throws Exception;

    /** Asserts that a branch has none of the options that belong to the live engine alone. */
    abstract void assertSeparate(Login branch, TestNode node) throws Exception;

    /** Returns the part of a backup's file name that shows its format. */
    abstract String backupSuffix();

    /** Returns the selection of the restore as a JSON array, which is empty for all data. */
    String restoredNames() {
        return "[]";
    }

    @Test
    @ExpectedLog("ENGINE_OPTIONS lack")
    void dataSurvivesEachOperationAndMissingOptionsAreNamed() throws Exception {
        String target = Files.createDirectory(directory.resolve("target")).toString();
        String backups = directory.resolve("backups").toString();
        JsonNode backup;
        try (TestCluster cluster = cluster()
                .nodes(1)
                .set(Setting.BACKUP_DIR, backups)
                .set(Setting.BACKUP_VERIFY, "false") // The test verifies its own backup.
                .set(Setting.BACKUP_TARGET, target)
                .set(Setting.BACKUP_ARCHIVE_DELAY, "1s")
                .build()) {
            configure(cluster.node(0));
            cluster.startNodes();
            cluster.awaitHealthy();
            backup = backUp(cluster);
            branchAndRestore(cluster);
        }
        rebuildAndReseed(target);
        assertRebuildNamesOptions(target);
        assertRestoreNamesOptions(backups, backup);
    }

    private JsonNode backUp(TestCluster cluster) throws Exception {
        BackupClient client = client(cluster);
        client.awaitArchived();
        writeBeforeBackup(cluster.leader());
        JsonNode backup = client.run("/v1/backups", "{'verify':true}");
        assertThat(backup.path("file").asText()).contains(backupSuffix());
        assertThat(backup.at("/verification/state").asText()).isEqualTo("ok");
        assertThat(backup.at("/source/options").valueStream().map(JsonNode::asText))
                .containsExactlyInAnyOrderElementsOf(requiredOptions());
        return backup;
    }

    private void branchAndRestore(TestCluster cluster) throws Exception {
        BackupClient client = client(cluster);
        writeAfterBackup(cluster.leader());
        client.awaitArchived(); // The log numbers MongoDB's writes only after the engine has acknowledged them.
        Instant intact = Instant.now();
        client.awaitArchived();
        damage(cluster.leader());

        String id =
                client.run("/v1/branches", "{'at':'" + intact + "'}").path("id").asText();
        JsonNode branch = client.api().get("/v1/branches").json().at("/items/0");
        Login login = new Login(
                branch.path("port").asInt(),
                branch.path("user").asText(),
                branch.path("password").asText());
        assertData(login);
        assertSeparate(login, cluster.leader());
        client.api().send("DELETE", "/v1/branches/" + id, "");

        client.run("/v1/restore", "{'toTime':'" + intact + "','only':" + restoredNames() + "}");
        assertIntact(cluster, cluster.node(0));
        client.awaitArchived();
    }

    /** The log of a rebuilt cluster lacks the start of the history, so a reseed must copy the data. */
    private void rebuildAndReseed(String target) throws Exception {
        try (TestCluster cluster =
                cluster().nodes(2).set(Setting.CLUSTER_SIZE, "1").build()) {
            TestNode voter = cluster.node(0).set(Setting.REBUILD_FROM, target);
            TestNode replica = cluster.node(1).set(Setting.NODE_KIND, "replica");
            configure(voter);
            configure(replica);
            cluster.startNodes();
            assertIntact(cluster, voter);

            client(cluster).run("/v1/nodes/" + replica.name() + "/reseed", "");
            assertIntact(cluster, replica);
        }
    }

    private void assertRebuildNamesOptions(String target) throws Exception {
        try (TestCluster cluster =
                cluster().nodes(1).set(Setting.REBUILD_FROM, target).build()) {
            cluster.startNodes();
            assertThatThrownBy(cluster::awaitReady).message().contains(requiredOptions());
        }
    }

    private void assertRestoreNamesOptions(String backups, JsonNode backup) throws Exception {
        try (TestCluster cluster =
                cluster().nodes(1).set(Setting.BACKUP_DIR, backups).start()) {
            BackupClient client = client(cluster);
            ApiClient api = client.api();
            String path = BackupClient.path(backup);
            String state = "{'at':'" + backup.path("id").asText() + "'}";
            assertThat(client.awaitFailure(api.send("POST", path + "/restore", "{}")))
                    .contains(requiredOptions());
            assertThat(client.awaitFailure(api.send("POST", "/v1/branches", state)))
                    .contains(requiredOptions());
            assertThat(client.awaitFailure(api.send("POST", path + "/verify", "")))
                    .contains(requiredOptions());
            assertThat(api.get(path).json().at("/verification/state").asText()).isEqualTo("ok");
        }
    }

    private void assertIntact(TestCluster cluster, TestNode node) throws Exception {
        cluster.awaitHealthy(BackupClient.TIMEOUT);
        assertData(new Login(node.enginePort(), cluster.user(), cluster.password()));
        assertOptionsApply(node);
    }

    private static BackupClient client(TestCluster cluster) {
        return new BackupClient(
                new ApiClient(cluster.leader().adminPort(), ApiClient.basic(cluster.user(), cluster.password())));
    }
}
