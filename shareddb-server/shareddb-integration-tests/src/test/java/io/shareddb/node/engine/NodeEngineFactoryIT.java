package io.shareddb.node.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.engine.NoEngineException;
import io.shareddb.log.NodeId;
import io.shareddb.log.position.LogMark;
import io.shareddb.node.config.Setting;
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

    private static NodeEngineFactory checkedFactory(Map<Setting, String> settings) {
        NodeConfig config = NodeConfig.read(Map.of("DB_INIT_PASS", "secret", "CLUSTER_SIZE", "1"), settings);
        NodeEngineFactory factory = new NodeEngineFactory(config, new NodeLayout(config.dataDirectory()));
        factory.checkBinaries();
        return factory;
    }

    private static String warning(Map<Setting, String> settings, String peerHost) {
        Member peer = new Member(new NodeId("b"), "node2", peerHost, 3307, 7071, 8008);
        return checkedFactory(settings).securityWarning("11.4.5-MariaDB-log", List.of(peer));
    }

    @Test
    void packagedEngineServesOtherMachinesOnlyOnRequest() {
        assertThatThrownBy(() -> checkedFactory(Map.of(Setting.BIND_ADDRESS, "0.0.0.0")))
                .isInstanceOf(NoEngineException.class)
                .hasMessageContainingAll("MDEV-40470", "install mariadb", "ENGINE_BINARY", "EXPOSE_PACKAGED_ENGINE");
        assertThat(warning(Map.of(Setting.BIND_ADDRESS, "0.0.0.0", Setting.EXPOSE_PACKAGED_ENGINE, "true"), "::1"))
                .contains("MDEV-40470");
    }

    @Test
    void onlyThePackagedEngineInALocalClusterNeedsNoWarning() {
        assertThat(warning(Map.of(), "127.0.0.1")).isEmpty();
        assertThat(warning(Map.of(), "10.0.0.2")).contains("MDEV-40470");
        assertThat(warning(Map.of(Setting.ENGINE_HOST, "127.0.0.1"), "127.0.0.1"))
                .contains("MDEV-40470");
    }
}
