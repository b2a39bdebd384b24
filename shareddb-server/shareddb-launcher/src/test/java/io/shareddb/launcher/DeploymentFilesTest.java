package io.shareddb.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that each supplied deployment either selects strong reads or keeps a pool's connections on one node. */
class DeploymentFilesTest {
    private static final Path DEPLOY = Path.of("..", "..", "docs", "deploy");

    @Test
    void chartSelectsStrongReadsAndKeepsAMongoDbClientOnOnePod() throws IOException {
        assertThat(read("helm/shareddb/values.yaml")).containsPattern("\nsettings:\\s+READ_CONSISTENCY: strong\n");
        assertThat(read("helm/shareddb/templates/services.yaml")).contains("sessionAffinity: ClientIP");
    }

    @Test
    void chartAndComposeFileAcceptAUriThatNamesTheReplicaSet() throws IOException {
        assertThat(read("helm/shareddb/values.yaml")).contains("\n  REPLICA_SET_NAME: shareddb\n");
        assertThat(read("compose/mongodb.yaml")).contains("REPLICA_SET_NAME: ${REPLICA_SET_NAME-shareddb}");
    }

    @Test
    void systemdSelectsStrongReads() throws IOException {
        assertThat(read("systemd/shareddb.env")).contains("\nREAD_CONSISTENCY=strong\n");
    }

    @Test
    void fluxReadsLocallyBecauseEachApplicationInstanceUsesOneNode() throws IOException {
        assertThat(read("flux/shareddb.json")).contains("\"READ_CONSISTENCY=node\"");
    }

    @Test
    void everyComposeFileWithASqlEngineSelectsStrongReads() throws IOException {
        try (Stream<Path> files = Files.list(DEPLOY.resolve("compose"))) {
            assertThat(files.map(file -> "compose/" + file.getFileName()))
                    .filteredOn(name -> name.endsWith(".yaml") && !name.contains("mongodb"))
                    .isNotEmpty()
                    .allSatisfy(
                            name -> assertThat(read(name)).contains("READ_CONSISTENCY: ${READ_CONSISTENCY:-strong}"));
        }
    }

    @Test
    void everyEnabledHaproxySectionReachesOnlyTheLeader() throws IOException {
        assertThat(List.of(read("haproxy.cfg").split("\n(?=\\w)", -1)))
                .filteredOn(section -> section.contains(" server db") && !section.contains(" disabled\n"))
                .isNotEmpty()
                .allSatisfy(section -> {
                    assertThat(section).contains("GET /primary", "reject unless { nbsrv(shareddb-leader) eq 1 }");
                    assertThat(section.lines())
                            .filteredOn(line -> line.strip().startsWith("server "))
                            .allMatch(line -> line.contains("on-marked-down shutdown-sessions"));
                });
    }

    /** Returns the text of a file without its comments. */
    private static String read(String name) throws IOException {
        return Files.readString(DEPLOY.resolve(name)).replaceAll("#.*", "");
    }
}
