package io.shareddb.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.layout.NodeLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
}
