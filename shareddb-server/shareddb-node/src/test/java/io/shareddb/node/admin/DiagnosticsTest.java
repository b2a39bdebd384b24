package io.shareddb.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.layout.NodeLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiagnosticsTest {
    @Test
    void logsContainNoSecretSetting(@TempDir Path directory) throws IOException {
        String password = "correct horse";
        String backupKey = password + " battery staple and more words";
        NodeLayout layout = new NodeLayout(directory);
        NodeConfig config = NodeConfig.read(
                Map.of("DATA_DIR", directory.toString(), "DB_INIT_PASS", password, "BACKUP_KEY", backupKey), Map.of());
        Files.writeString(layout.recentLog(), "tried " + password + ", then " + backupKey);

        assertThat(Diagnostics.of(layout, config).logs()).containsEntry("operator.recent.log", "tried ***, then ***");
    }

    @Test
    void slowLogOfPostgresLosesItsStatements(@TempDir Path directory) throws IOException {
        NodeLayout layout = new NodeLayout(directory);
        Files.writeString(layout.engineLog(), """
                [1] LOG:  duration: 601.2 ms  statement: select 'private',
                \t'private'
                [1] LOG:  duration: 700.0 ms  execute <unnamed>: select $1, 'private'
                [1] DETAIL:  Parameters: $1 = 'private'
                [2] LOG:  database system is ready
                """);

        assertThat(new Diagnostics(layout, List.of()).logs().get("engine.log"))
                .contains("601.2 ms  statement: ***", "database system is ready")
                .doesNotContain("private");
    }
}
