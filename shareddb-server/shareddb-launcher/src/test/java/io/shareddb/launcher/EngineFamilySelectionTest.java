package io.shareddb.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.layout.FamilyFile;
import io.shareddb.node.layout.NodeLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
        FamilyFile.claim(node, "mysql");
        assertThat(Preflight.selectFamily(cluster, "postgresql").name()).isEqualTo("postgresql");
        FamilyFile.claim(node, "postgresql");
        Files.createDirectory(node.log());

        assertThat(Preflight.selectFamily(cluster, "").name()).isEqualTo("postgresql");
        assertThatThrownBy(() -> Preflight.selectFamily(cluster, "mysql"))
                .hasMessageStartingWith("--engine: mysql (expected: postgresql");
        assertThatThrownBy(() -> FamilyFile.claim(node, "mysql"))
                .hasMessageStartingWith("ENGINE_FAMILY: mysql (expected: postgresql");
    }

    @Test
    void logOfAnEarlierVersionBelongsToMySql() throws IOException {
        NodeLayout node = createNode();
        Files.createDirectory(node.log());

        FamilyFile.claim(node, "mysql");
        assertThatThrownBy(() -> FamilyFile.claim(node, "postgresql")).hasMessageContaining("expected: mysql");
    }

    private NodeLayout createNode() throws IOException {
        NodeLayout node = new NodeLayout(Files.createDirectory(cluster.resolve("node1")));
        Files.createFile(node.operatorPid());
        return node;
    }
}
