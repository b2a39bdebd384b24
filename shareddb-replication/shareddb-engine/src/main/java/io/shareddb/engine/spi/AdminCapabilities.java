package io.shareddb.engine.spi;

import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.backup.BackupEngine;
import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.check.Checksummer;
import io.shareddb.engine.monitor.StatusReader;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The admin features that need direct access to the node's engine. Each one is optional, and the API answers with
 * status 501 for a missing one. Thread-safe.
 *
 * <p>{@link EngineProvider} supplies the features that need no local engine, because witnesses have them too.
 */
public interface AdminCapabilities {
    /** The capabilities of a family that supports no optional feature. */
    AdminCapabilities NONE = new AdminCapabilities() {};

    /** Returns the checksummer for the self-check. */
    default Optional<Checksummer> checksummer() {
        return Optional.empty();
    }

    /**
     * Returns the writer and loader of backups.
     *
     * @param engine supplies the node's engine, and throws an exception if a backup must not use the engine now
     */
    default Optional<BackupEngine> backupEngine(EngineConfig config, Supplier<EngineProcess> engine) {
        return Optional.empty();
    }

    /** Returns the engine-specific steps that return {@code cluster} to an earlier state. */
    default Optional<RestoreEngine> restoreEngine(RestoreEngine.Cluster cluster) {
        return Optional.empty();
    }

    /** Returns the reader of the engine's activity, metrics and variables. */
    default Optional<StatusReader> statusReader() {
        return Optional.empty();
    }
}
