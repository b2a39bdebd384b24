package io.shareddb.node.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.log.position.LogMark;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.testing.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.MARIADB)
@Tag(Tags.CI)
class NodeEngineFactoryIT {
    @Test
    void plannedRebuildNeverReplacesExistingData(@TempDir Path directory) throws Exception {
        NodeLayout layout = new NodeLayout(directory);
        FileStateStore store = new FileStateStore(directory);
        LocalNode local = LocalNode.open(store, "node1");
        Membership plan = new Membership(
                "new",
                "shop",
                List.of(new Member(local.id(), "node1", "127.0.0.1", 3307, 7071, 8008)),
                local.id(),
                List.of(),
                new RebuildPoint("old", 1, 9, new LogMark(12, 0)));
        NodeEngineFactory factory = new NodeEngineFactory(
                NodeConfig.read(Map.of("DB_INIT_PASS", "secret", "CLUSTER_SIZE", "1"), Map.of()), layout);
        Files.createDirectory(layout.rebuild());
        assertThatThrownBy(() -> factory.rebuildIfPlanned(plan, local, store, status -> {}))
                .hasMessageContaining("needs REBUILD_FROM");
        assertThat(layout.rebuild()).exists();
        Path table = Files.writeString(Files.createDirectory(layout.data()).resolve("table"), "rows");

        factory.rebuildIfPlanned(plan, local, store, status -> {});

        assertThat(table).hasContent("rows");
        assertThat(layout.rebuild()).doesNotExist();
    }
}
