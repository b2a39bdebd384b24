package io.shareddb.engine;

import io.shareddb.engine.snapshot.FileSnapshots;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The engine process of a node, which is either managed by the operator or external. Thread-safe. */
public interface EngineProcess extends AutoCloseable {
    /**
     * Sets the source of the committed position. Call this method before the first {@link #start}. A start may truncate
     * transactions beyond that position, provided that the history supplies them again if they turn out to be
     * committed.
     *
     * @param committedPosition supplies the position that this node knows to be committed, which may lag behind the
     *     cluster; it is called from any thread and must not block for long
     */
    void setCommittedPositionSource(Supplier<EnginePosition> committedPosition);

    /**
     * Starts the engine and blocks until it responds. First initializes an empty data directory and terminates any
     * process that a previous operator left running. The engine truncates unacknowledged transactions as it starts.
     *
     * @return true if the data directory was newly initialized
     */
    boolean start() throws InterruptedException;

    /**
     * Returns whether this operator runs the process, and can therefore kill it, start it with empty data and make it
     * truncate unacknowledged transactions. The result never changes.
     *
     * <p>For an external engine, {@link #start} only waits for the engine, {@link #kill} disconnects all sessions and
     * releases stuck commits, and {@link #wipe} is not supported.
     */
    boolean isManaged();

    /** Kills the process with {@code kill -9} and waits until it has exited. Idempotent. */
    void kill();

    /** Stops the engine gracefully, and kills it if it has not stopped within {@code grace}. Idempotent. */
    void stop(Duration grace);

    /** Returns a stage that completes when the most recently started process exits for any reason. */
    CompletionStage<Integer> whenExited();

    /** Returns whether the engine is running. Does not block. */
    boolean isAlive();

    /** Returns the process id, or 0 if the engine is not running. */
    long pid();

    /**
     * Returns the administration interface of the process that was started last. Does not block.
     *
     * @throws EngineException if the process was not started, or was stopped
     */
    Engine administer();

    EngineFamily family();

    /**
     * Deletes the data directory, so that the next {@link #start} initializes a new one. The engine must be managed and
     * stopped.
     */
    void wipe();

    /** Returns the support for file-level snapshots, or empty if the operator does not own the engine's files. */
    default Optional<FileSnapshots> files() {
        return Optional.empty();
    }

    /**
     * Flushes the engine's files to disk, so that all commits so far survive a power loss. The engine must be managed,
     * and may be running or stopped. Blocks for as long as the disk takes.
     */
    void sync();

    /**
     * Returns the reason why the last {@link #start} suspected data damage from a power loss, or empty if it did not.
     * Does not block.
     */
    default Optional<String> distrustReason() {
        return Optional.empty();
    }

    /** Accepts the current data as valid and makes it durable. Blocks for as long as the disk takes. */
    default void trustData() {}

    /**
     * Records that the applier is about to receive DDL. After a power loss before {@link #syncDdl}, the data is
     * distrusted.
     */
    default void beforeDdl() {}

    /** Returns whether {@link #syncDdl} is due. */
    default boolean hasUnsyncedDdl() {
        return false;
    }

    /** Makes the DDL that the applier has finished durable. Blocks for as long as the disk takes. */
    default void syncDdl() {}

    /** Kills a managed engine whose data directory was deleted or replaced. Blocks for as long as the disk takes. */
    default void killIfDataIsLost() {}

    /**
     * Asks an external engine to store the cluster's voters, so that the list survives the loss of the node's data
     * directory. Does not block.
     *
     * @param ids the sorted ids of the voters with an engine, including future voters
     * @return whether the list is stored, or need not be
     */
    default boolean recordVoters(List<String> ids) {
        return true;
    }

    /**
     * Returns whether the engine's files have space to grow. On a full disk an engine fails even if its data is intact.
     * Cheap to call.
     */
    default boolean hasDiskSpace() {
        return true;
    }

    @Override
    void close();
}
