package io.shareddb.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.layout.NodeLayout;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnginePortTest {
    @TempDir
    Path directory;

    @Test
    void nodesThatStartTogetherChooseDifferentPorts() throws IOException {
        Set<Integer> chosen = new HashSet<>();
        for (int i = 0; i < 9; i++) {
            chosen.add(EnginePort.select(nodeConfig(7071 + 2 * i, Map.of()), layout("node" + i)));
        }

        assertThat(chosen).hasSize(9).allMatch(port -> port >= 20_000 && port < 32_768);
    }

    @Test
    void portIsKeptAcrossRestarts() throws IOException {
        int first = EnginePort.select(nodeConfig(7071, Map.of()), layout("node"));

        assertThat(EnginePort.select(nodeConfig(7081, Map.of()), layout("node")))
                .isEqualTo(first);
    }

    @Test
    void newPortIsChosenIfStoredPortIsInUse() throws IOException {
        int first = EnginePort.select(nodeConfig(7071, Map.of()), layout("node"));
        try (ServerSocket otherListener = new ServerSocket(first, 1, InetAddress.getLoopbackAddress())) {
            assertThat(EnginePort.select(nodeConfig(7071, Map.of()), layout("node")))
                    .isNotEqualTo(otherListener.getLocalPort());
        }
    }

    @Test
    void configuredPortIsUsedUnchanged() throws IOException {
        assertThat(EnginePort.select(nodeConfig(7071, Map.of("ENGINE_PORT", "3306")), layout("node")))
                .isEqualTo(3306);
    }

    private NodeLayout layout(String node) throws IOException {
        return new NodeLayout(Files.createDirectories(directory.resolve(node)));
    }

    private static NodeConfig nodeConfig(int clusterPort, Map<String, String> extraSettings) {
        Map<String, String> environment =
                new HashMap<>(Map.of("DB_INIT_PASS", "secret", "CLUSTER_SIZE", "1", "CLUSTER_PORT", "" + clusterPort));
        environment.putAll(extraSettings);
        return NodeConfig.read(environment, Map.of());
    }
}
