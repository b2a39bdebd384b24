package io.shareddb.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.layout.FormatFile;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the choice between the families of the distribution. */
class EngineFamilySelectionTest {
    @TempDir
    private Path cluster;

    @Test
    void familySuppliesDefaultsThatSettingsOverride() {
        Map<String, String> environment = Map.of("ENGINE_FAMILY", "postgresql", "DB_INIT_PASS", "secret");
        NodeConfig config = NodeConfig.read(environment, Map.of(Setting.DB_USER, "admin"));

        assertThat(config.ports().client()).isEqualTo(5433);
        assertThat(config.access().user()).isEqualTo("admin");
        assertThat(config.settings().defaultText(Setting.DB_USER)).isEqualTo("postgres");
    }

    @Test
    void unknownFamilyIsRefusedWithTheChoices() {
        assertThatThrownBy(() -> Preflight.selectFamily(cluster, "postgres"))
                .hasMessageContainingAll("--engine: postgres ", "mongodb, mysql, postgresql");
    }

    @Test
    void mongoDbRefusesAWitness() {
        Map<String, String> environment = Map.of("ENGINE_FAMILY", "mongodb", "DB_INIT_PASS", "secret");

        assertThatThrownBy(() -> NodeConfig.read(environment, Map.of(Setting.NODE_KIND, "witness")))
                .hasMessageContainingAll("NODE_KIND", "this engine family has no witnesses");
    }

    @Test
    void familyIsPermanentOnceTheNodeHasALog() throws IOException {
        NodeLayout node = createNode();
        FormatFile.claim(node, "mysql");
        assertThat(Preflight.selectFamily(cluster, "postgresql").name()).isEqualTo("postgresql");
        FormatFile.claim(node, "postgresql");
        Files.createFile(Files.createDirectory(node.log()).resolve("term"));

        assertThat(Preflight.selectFamily(cluster, "").name()).isEqualTo("postgresql");
        assertThat(NodeConfig.read(
                                Map.of("DB_INIT_PASS", "secret"),
                                Map.of(Setting.DATA_DIR, node.directory().toString()))
                        .engine()
                        .family())
                .isEqualTo("postgresql");
        assertThatThrownBy(() -> Preflight.selectFamily(cluster, "mysql"))
                .hasMessageStartingWith("--engine: mysql (expected: postgresql");
        assertThatThrownBy(() -> FormatFile.claim(node, "mysql"))
                .hasMessageStartingWith("ENGINE_FAMILY: mysql (expected: postgresql");
    }

    @ParameterizedTest
    @ValueSource(strings = {"family=mysql", "format=1 mysql"})
    void dataInAnotherFormatIsRefusedAndUnchanged(String marker) throws IOException {
        NodeLayout node = createNode();
        String[] nameAndContent = marker.split("=", -1);
        Files.writeString(node.directory().resolve(nameAndContent[0]), nameAndContent[1]);
        Files.createFile(Files.createDirectory(node.log()).resolve("term"));
        List<String> before = listFiles(node);
        NodeConfig config = NodeConfig.read(
                Map.of("DB_INIT_PASS", "secret"),
                Map.of(Setting.DATA_DIR, node.directory().toString()));
        String refusal = "(expected: format version 3). This version of Shared DB cannot read the directory";

        assertThatThrownBy(() -> NodeRuntime.start(config, role -> {})).hasMessageContaining(refusal);
        assertThatThrownBy(() -> Preflight.selectFamily(cluster, "")).hasMessageContaining(refusal);
        assertThat(listFiles(node)).isEqualTo(before);
    }

    private static List<String> listFiles(NodeLayout node) throws IOException {
        try (Stream<Path> files = Files.walk(node.directory())) {
            return files.map(file -> file + " " + file.toFile().length())
                    .sorted()
                    .toList();
        }
    }

    private NodeLayout createNode() throws IOException {
        NodeLayout node = new NodeLayout(Files.createDirectory(cluster.resolve("node1")));
        Files.createFile(node.operatorPid());
        return node;
    }
}
