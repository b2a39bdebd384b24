package io.shareddb.engine.mysql.relay;

import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;

/**
 * Tracks the apply progress of the engine that replicates from a {@link BinlogServer}. The relay's threads call it one
 * at a time, and calls may block.
 */
@FunctionalInterface
public interface AppliedWait {
    /**
     * Waits until the engine has applied everything up to {@code position}.
     *
     * @return false if the timeout expired
     * @throws EngineException if the engine cannot be queried now
     */
    boolean await(EnginePosition position, Duration timeout);

    /** Returns whether the engine may receive transaction {@code seq} now; see {@link RelayGate#await}. */
    default boolean admits(long seq, Duration timeout) throws InterruptedException {
        return true;
    }

    /**
     * Prepares the engine for DDL, after it has applied all earlier transactions; see
     * {@link Engine#prepareForDefinition}.
     */
    default long prepareForDefinition(long known) {
        return known;
    }

    /** Reports that the engine has applied all DDL that it has received, so that the DDL can be made durable. */
    default void definitionsApplied() {}

    /** Returns whether the engine has received DDL that {@link #definitionsApplied} has not covered yet. */
    default boolean hasUnsyncedDefinitions() {
        return false;
    }
}
