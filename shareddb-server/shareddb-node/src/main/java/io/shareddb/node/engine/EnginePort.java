package io.shareddb.node.engine;

import io.shareddb.engine.managed.EngineResources;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.config.internal.Ports;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.layout.PidFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Selects the port of a managed engine: the configured port, else the previously used port, else a free port.
 * Stateless.
 */
final class EnginePort {
    private static final int FIRST_PORT = 20_000;
    // The default start of net.ipv4.ip_local_port_range on Linux.
    private static final int FIRST_EPHEMERAL_PORT = 32_768;
    private static final int PORT_COUNT = FIRST_EPHEMERAL_PORT - FIRST_PORT;
    private static final int MAX_ATTEMPTS = 100;

    private EnginePort() {}

    /** Returns the engine's port. A port that this method chooses is stored in {@link NodeLayout#enginePort}. */
    static int select(NodeConfig config, NodeLayout layout) throws IOException {
        if (config.engine().port().isPresent()) {
            return config.engine().port().get();
        }
        Optional<Integer> storedPort = read(layout.enginePort());
        if (storedPort.isPresent()
                && (isOrphanedEngineRunning(layout)
                        || EngineResources.tryBind(storedPort.get()).isPresent())) {
            return storedPort.get();
        }
        int port = choose(config.ports());
        DurableFiles.write(layout.enginePort(), port + "\n");
        return port;
    }

    /**
     * Chooses a free port below the ephemeral range, so that no outgoing connection takes it while the engine is down.
     * The first candidate is derived from the node's address. Nodes that start simultaneously on one machine therefore
     * choose different ports.
     */
    private static int choose(Ports nodePorts) throws IOException {
        int offset = nodePorts.cluster() + nodePorts.bindAddress().hashCode();
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            int candidate = FIRST_PORT + Math.floorMod(offset, PORT_COUNT);
            if (EngineResources.tryBind(candidate).isPresent()) {
                return candidate;
            }
            offset = ThreadLocalRandom.current().nextInt(PORT_COUNT);
        }
        return EngineResources.tryBind(0)
                .orElseThrow(() -> new IOException("no free port on 127.0.0.1 for the engine"));
    }

    private static Optional<Integer> read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(Integer.parseInt(Files.readString(file).strip()));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether the engine of a crashed operator is still running. That engine may hold the port, but it is
     * terminated before the next one starts.
     */
    private static boolean isOrphanedEngineRunning(NodeLayout layout) {
        return PidFile.read(layout.enginePid()).stream()
                .anyMatch(
                        pid -> ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false));
    }
}
