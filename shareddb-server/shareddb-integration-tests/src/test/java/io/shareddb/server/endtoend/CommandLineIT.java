package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.log.io.Folders;
import io.shareddb.node.layout.ClusterSecretFile;
import io.shareddb.testing.ExpectedLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs CLI commands against three nodes, as a user would type them. */
@OnFeatureCluster
@ExpectedLog("was removed from the cluster")
class CommandLineIT {

    @TempDir
    Path directory;

    private String urls = "";

    private Launcher.Outcome run(String... arguments) throws IOException, InterruptedException {
        return Launcher.run(directory, Map.of("SHAREDDB_URL", urls), arguments);
    }

    private String runSuccessfully(String... arguments) throws IOException, InterruptedException {
        Launcher.Outcome outcome = run(arguments);
        assertThat(outcome.exitCode())
                .as("%s: %s", List.of(arguments), outcome.output())
                .isZero();
        return outcome.output();
    }

    @Test
    void commandsQueryAndManageACluster(TestCluster cluster) throws Exception {

        urls = "http://127.0.0.1:1,http://127.0.0.1:" + cluster.node(1).adminPort(); // The first URL is unreachable.

        queriesPrintTheirResults();
        supportBundleHasNoSecrets(cluster);
        nodesAreManaged();
        cluster.node(2).stop(); // The node was removed, so it must rejoin with an empty directory.
        Folders.delete(cluster.node(2).directory());
    }

    private void queriesPrintTheirResults() throws IOException, InterruptedException {
        runSuccessfully("query", "--write", "CREATE DATABASE shop");
        runSuccessfully("query", "--write", "CREATE TABLE shop.t (id BIGINT PRIMARY KEY, name VARCHAR(20))");
        runSuccessfully(
                "query",
                "--write",
                "INSERT INTO shop.t VALUES (:id, :name), (2, NULL)",
                "-p",
                "id=1",
                "-p",
                "name=Zoë");

        assertThat(runSuccessfully(
                        "query", "--consistency", "strong", "SELECT * FROM shop.t ORDER BY id LIMIT :n", "-p", "n:=5"))
                .isEqualTo("id\tname\n1\tZoë\n2\tNULL\n");
        assertThat(run("query", "DELETE FROM shop.t").exitCode()).isEqualTo(7);
        assertThat(runSuccessfully("query", "SELECT COUNT(*) AS rows_left FROM shop.t"))
                .contains("\n2\n");
    }

    private void supportBundleHasNoSecrets(TestCluster cluster) throws IOException, InterruptedException {
        Path bundle = directory.resolve("bundle.zip");
        runSuccessfully("support-bundle", bundle.toString());

        List<String> secrets = List.of(
                TestCluster.DEFAULT_PASSWORD,
                Files.readString(ClusterSecretFile.findOrCreate(cluster.directory()))
                        .strip());
        List<String> names = new ArrayList<>();
        try (ZipFile zip = new ZipFile(bundle.toFile())) {
            for (Enumeration<? extends ZipEntry> entries = zip.entries(); entries.hasMoreElements(); ) {
                ZipEntry entry = entries.nextElement();
                names.add(entry.getName());
                assertThat(new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8))
                        .as(entry.getName())
                        .doesNotContain(secrets);
            }
        }
        assertThat(names)
                .contains("cluster.json", "settings.json", "metrics.txt", "node1/threads.txt", "node3/operator.log")
                .doesNotContain("missing.txt");
    }

    private void nodesAreManaged() throws IOException, InterruptedException {
        assertThat(runSuccessfully("cluster", "switchover", "node2")).contains("node2 is the leader");
        assertThat(runSuccessfully("node", "drain", "node2")).contains("node2 is drained");
        assertThat(runSuccessfully("node", "resume", "node2")).contains("node2 is resumed");
        assertThat(runSuccessfully("node", "remove", "node3", "--yes")).contains("node3 is removed");
    }
}
