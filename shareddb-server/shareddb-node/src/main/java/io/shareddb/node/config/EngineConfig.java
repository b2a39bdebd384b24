package io.shareddb.node.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a node's engine.
 *
 * @param external the address of an external engine; empty for a managed engine, which the other components configure
 * @param relayHost the address at which an external engine reaches the node; empty for the source address of the node's
 *     connections
 * @param binary the server program to run; empty for the packaged one
 * @param jar the jar with the engine to unpack if {@code binary} is empty; empty for the jar on the class path
 * @param port the managed engine's port on 127.0.0.1; empty to choose a free port and keep it across restarts
 * @param memoryMegabytes the size of the InnoDB buffer pool, at least 16
 * @param options additional command-line options for a managed engine
 * @param cache the directory into which the packaged engine is unpacked; shared between nodes
 */
public record EngineConfig(
        Optional<ExternalAddress> external,
        Optional<String> relayHost,
        Optional<Path> binary,
        Optional<Path> jar,
        Optional<Integer> port,
        int memoryMegabytes,
        List<String> options,
        Path cache) {
    public EngineConfig {
        options = List.copyOf(options);
    }

    /**
     * The address of an external engine.
     *
     * @param host a host name or IP address
     * @param port the port, 1 to 65535
     */
    public record ExternalAddress(String host, int port) {}
}
