package io.shareddb.engine;

import io.shareddb.engine.snapshot.FileCopies;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The engine of a node: one that the operator starts and stops itself, or one that somebody else runs. Thread-safe. */
public interface EngineProcess extends AutoCloseable {
    /**
     * Tells where to learn what is committed, before the first {@link #start}: a start may cut off the rest, provided
     * that the history brings again what is committed after all.
     *
     * @param known what this node knows to be committed; may be less than what is; any thread, must not block for long
     */
    void knowCommitted(Supplier<EnginePosition> known);

    /**
     * Initializes the data directory when it is empty, ends a process that an earlier operator left, starts the engine
     * so that it cuts the tail that nobody acknowledged, and waits until it answers. Blocks.
     *
     * @return true if the data directory was made anew
     */
    boolean start() throws InterruptedException;

    /**
     * Whether this operator runs the process, so that it can kill it, start it with empty data, and have it cut off
     * what nobody acknowledged. Never changes. Without: {@link #start} waits for it, {@link #kill} cuts it off from
     * everybody and lets go what is stuck in it, and {@link #wipe} is not possible.
     */
    boolean managed();

    /** {@code kill -9}, and waits until it is gone; idempotent. */
    void kill();

    /** Stops it in order within {@code grace}, else kills it; idempotent. */
    void stop(Duration grace);

    /** Completes when the process started last has ended, whoever ended it. */
    CompletionStage<Integer> exited();

    /** Does not block. */
    boolean alive();

    /** 0 when it does not run. */
    long pid();

    /**
     * Returns the administration interface of the process that was started last. Does not block.
     *
     * @throws EngineException if the process was not started, or was stopped
     */
    Engine administer();

    EngineFamily family();

    /**
     * Deletes the data directory, so that the next {@link #start} makes it anew; only while it does not run, and is
     * managed.
     */
    void wipe();

    /** Copies of its files; none where the operator does not own them. */
    default Optional<FileCopies> files() {
        return Optional.empty();
    }

    /**
     * Makes durable what the engine, running or not, has written to its files so far: what it has committed survives a
     * loss of power from now on. Blocks for as long as the disk takes; only while it is managed.
     */
    void sync();

    /** Returns why the last {@link #start} found that a loss of power may have damaged the data. Does not block. */
    default Optional<String> distrusted() {
        return Optional.empty();
    }

    /** Accepts the present data, and makes it durable. Blocks for as long as the disk takes. */
    default void trust() {}

    /** Records that the applier gets DDL next: a loss of power before {@link #syncDefinitions} causes distrust. */
    default void beforeDefinition() {}

    /** Tells whether {@link #syncDefinitions} is due. */
    default boolean hasUnsyncedDefinitions() {
        return false;
    }

    /** Makes the DDL that the applier has finished durable. Blocks for as long as the disk takes. */
    default void syncDefinitions() {}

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

    /** Whether its files may grow: without room an engine fails on the best data. Cheap. */
    default boolean hasRoom() {
        return true;
    }

    @Override
    void close();
}
