package io.shareddb.cluster.peer;

import io.shareddb.engine.EngineKind;

/**
 * A description of a node's engine, for display.
 *
 * @param product {@code MariaDB} or {@code MySQL}
 * @param version the version that the engine reports
 * @param pid the process id, or 0 if the engine is external or not running
 * @param port the engine's TCP port
 */
public record EngineSummary(String product, String version, long pid, int port) {
    /** Returns the product and version, which determine compatibility with other nodes. */
    public EngineKind kind() {
        return EngineKind.of(product, version);
    }
}
