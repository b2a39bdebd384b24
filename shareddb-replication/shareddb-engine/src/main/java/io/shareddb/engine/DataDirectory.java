package io.shareddb.engine;

import io.shareddb.engine.snapshot.FileSnapshots;
import java.util.Optional;

/** The files of a managed engine. Thread-safe. Methods report failures with {@link EngineException}. */
public interface DataDirectory {
    /** Deletes the data, so that the next {@link EngineProcess#start} initializes it. The engine must be stopped. */
    void wipe();

    /**
     * Flushes the files to disk, so that all commits so far survive a power loss. The engine may be running or stopped.
     * Blocks for as long as the disk takes.
     */
    void sync();

    /** Returns the interface for file snapshots, or empty if the family does not support them. */
    default Optional<FileSnapshots> fileSnapshots() {
        return Optional.empty();
    }

    /**
     * Returns the reason why the last {@link EngineProcess#start} suspected data damage from a power loss, or empty if
     * it did not. Does not block.
     */
    default Optional<String> distrustReason() {
        return Optional.empty();
    }

    /** Accepts the current data as valid and makes it durable. Blocks for as long as the disk takes. */
    default void trustData() {}

    /** Kills the engine if its data was deleted or replaced. Blocks for as long as the disk takes. */
    default void killIfDataIsLost() {}

    /**
     * Returns whether the files have space to grow. On a full disk an engine fails even if its data is intact. Cheap to
     * call.
     */
    default boolean hasDiskSpace() {
        return true;
    }
}
