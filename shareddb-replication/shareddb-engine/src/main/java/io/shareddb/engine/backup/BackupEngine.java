package io.shareddb.engine.backup;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleConsumer;

/**
 * Writes backups of a node's engine, and starts the scratch engines that load them. The family chooses the format, for
 * example an SQL script or an archive of data files. Thread-safe; methods block.
 */
public interface BackupEngine {

    /** Supplies the output stream of a dump. */
    @FunctionalInterface
    interface Destination {

        /** Returns an empty stream that replaces the previous one. The destination keeps ownership of the stream. */
        OutputStream begin() throws IOException;
    }

    /**
     * A completed dump.
     *
     * @param position the exact position of the dumped state
     * @param tables the checksums that a scratch engine must confirm after loading the dump; may be empty
     * @param differences a description of each object that the backup does not reproduce exactly
     */
    record Dump(EnginePosition position, List<TableChecksum> tables, List<String> differences) {}

    /**
     * A completed snapshot.
     *
     * @param position the exact position of the copied state
     * @param fileSuffix a dot and lower-case letters, which name the form of the snapshot
     * @param warning the reason why a slower form had to be used
     * @param differences a description of each object that the backup does not reproduce exactly
     */
    record Snapshot(EnginePosition position, String fileSuffix, Optional<String> warning, List<String> differences) {}

    /** A server program that can run scratch engines. */
    record ScratchProgram(MemoryBudget.Demand demand, ScratchStarter starter) {}

    /** Starts scratch engines within the memory that the caller has reserved. */
    @FunctionalInterface
    interface ScratchStarter {

        /** Creates an empty instance in a new subdirectory of {@code parent}. The caller must close it. */
        ScratchInstance start(Path parent, int cacheMegabytes) throws IOException, InterruptedException;
    }

    /** Returns the file name suffix of an uncompressed dump: a dot and lower-case letters, such as {@code .sql}. */
    String fileSuffix();

    /**
     * Waits until this node's history includes the writes that were acknowledged before the call. A family whose
     * commits do not wait for the log must override this method.
     *
     * @throws EngineException if the history does not catch up
     */
    default void awaitCaptured() {}

    /**
     * Writes all databases at one position, while clients keep writing.
     *
     * @param progress receives estimates from 0 to 100
     */
    Dump dump(Destination destination, TaskContext taskContext, DoubleConsumer progress) throws IOException;

    /**
     * Writes the compressed copy that a reseed would make, while clients keep writing. A family needs this second
     * format only if a rebuild cannot start from its dumps. A scratch engine loads both formats.
     *
     * @param progress receives estimates from 0 to 100
     * @return the snapshot, or empty if the family has no such format
     */
    default Optional<Snapshot> snapshot(Destination destination, TaskContext taskContext, DoubleConsumer progress)
            throws IOException, InterruptedException {
        return Optional.empty();
    }

    /**
     * Returns this machine's server program for scratch engines.
     *
     * @throws EngineException if there is no program that is compatible with {@code kind}; the message gives the reason
     */
    ScratchProgram scratchProgram(EngineKind kind);
}
