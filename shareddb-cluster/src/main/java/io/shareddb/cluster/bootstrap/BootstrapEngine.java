package io.shareddb.cluster.bootstrap;

import io.shareddb.engine.EngineProbeResult;
import java.util.Optional;

/** The engine of a node that is not a cluster member yet. Thread-safe. */
public interface BootstrapEngine {
    /** Returns the result of the last examination of the engine, or empty if there is none yet. */
    Optional<EngineProbeResult> probeResult();

    /**
     * Starts computing a digest of the engine's data, because another node's engine also holds data. Returns
     * immediately. Idempotent.
     */
    void startComparison();
}
