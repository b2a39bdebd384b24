package io.shareddb.engine.spi;

import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.backup.BackupEngine;
import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.check.Checksummer;
import io.shareddb.engine.monitor.StatusReader;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The family-specific parts of the admin features. Each part is optional, and the API answers with status 501 for a
 * feature whose part is missing. Thread-safe.
 */
public interface AdminCapabilities {
    /** The capabilities of a family that supports no optional feature. */
    AdminCapabilities NONE = new AdminCapabilities() {};

    /** Returns the family's part of the self-check. */
    default Optional<Checksummer> checksummer() {
        return Optional.empty();
    }

    /**
     * Returns the part that writes and loads backups.
     *
     * @param engine supplies the node's engine, and throws an exception if a backup must not use the engine now
     */
    default Optional<BackupEngine> backups(EngineConfig config, Supplier<EngineProcess> engine) {
        return Optional.empty();
    }

    /** Returns the part that restores earlier states to {@code cluster}. */
    default Optional<RestoreEngine> restores(RestoreEngine.Cluster cluster) {
        return Optional.empty();
    }

    /** Returns the reader of the engine's activity, metrics and variables. */
    default Optional<StatusReader> statusReader() {
        return Optional.empty();
    }
}
