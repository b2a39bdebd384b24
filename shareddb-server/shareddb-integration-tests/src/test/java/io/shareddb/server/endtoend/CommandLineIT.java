package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.internal.Trees;
import io.shareddb.server.layout.ClusterSecretFile;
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

/** Commands as people type them, on three nodes. */
@OnFeatureCluster
@ExpectedLog("was removed from the cluster")
class CommandLineIT {
    private static final Path OPERATIONS = Launcher.REPOSITORY.resolve("docs/operations.md");
    private static final String PROMPT = "    ./shareddb ";

    @TempDir
    Path directory;

    private String urls = "";

    private Launcher.Outcome run(String... arguments) throws IOException, InterruptedException {
        return Launcher.run(directory, Map.of("SHAREDDB_URL", urls), arguments);
    }

    private String output(String... arguments) throws IOException, InterruptedException {
        Launcher.Outcome outcome = run(arguments);
        assertThat(outcome.exitCode())
                .as("%s: %s", List.of(arguments), outcome.output())
                .isZero();
        return outcome.output();
    }

    @Test
    void commandsDoWhatTheirDocumentsSay(TestCluster cluster) throws Exception {

        urls = "http://127.0.0.1:1,http://127.0.0.1:" + cluster.node(1).uiPort(); // the first node is dead

        queriesPrintWhatTheDatabaseHas();
        supportBundleHasNoSecrets(cluster);
        for (Example example : examples()) {
            assertThat(output(example.arguments().toArray(String[]::new))).contains(example.output());
        }
        cluster.node(2).stop(); // the examples have removed it, so it joins again without its files
        Trees.delete(cluster.node(2).layout().directory());
    }

    private void queriesPrintWhatTheDatabaseHas() throws IOException, InterruptedException {
        output("query", "--write", "CREATE DATABASE shop");
        output("query", "--write", "CREATE TABLE shop.t (id BIGINT PRIMARY KEY, name VARCHAR(20))");
        output("query", "--write", "INSERT INTO shop.t VALUES (:id, :name), (2, NULL)", "-p", "id=1", "-p", "name=Zoë");

        assertThat(output(
                        "query", "--consistency", "strong", "SELECT * FROM shop.t ORDER BY id LIMIT :n", "-p", "n:=5"))
                .isEqualTo("id\tname\n1\tZoë\n2\tNULL\n");
        assertThat(run("query", "DELETE FROM shop.t").exitCode()).isEqualTo(7);
        assertThat(output("query", "SELECT COUNT(*) AS rows_left FROM shop.t")).contains("\n2\n");
    }

    private void supportBundleHasNoSecrets(TestCluster cluster) throws IOException, InterruptedException {
        Path bundle = directory.resolve("bundle.zip");
        output("support-bundle", bundle.toString());

        List<String> secrets = List.of(
                TestCluster.DEFAULT_PASSWORD,
                Files.readString(ClusterSecretFile.findOrMake(cluster.directory()))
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
                .contains("cluster.json", "config.json", "metrics.txt", "node1/threads.txt", "node3/operator.log")
                .doesNotContain("missing.txt");
    }

    /** A command in a document, and the line below it. */
    private record Example(List<String> arguments, String output) {}

    /** Those that act on a running cluster. The documents remove a fourth node, which this cluster does not have. */
    private static List<Example> examples() throws IOException {
        List<String> lines = Files.readAllLines(OPERATIONS);
        List<Example> examples = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.matches(PROMPT + "(switchover|drain|resume|reseed|remove) .*")) {
                examples.add(new Example(
                        List.of(line.substring(PROMPT.length())
                                .replace("node4", "node3")
                                .split(" ")),
                        lines.get(i + 1).strip().replace("node4", "node3")));
            }
        }
        assertThat(examples).hasSizeGreaterThan(3);
        return examples;
    }
}
