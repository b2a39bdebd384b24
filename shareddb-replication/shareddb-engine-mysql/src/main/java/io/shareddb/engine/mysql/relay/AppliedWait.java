package io.shareddb.engine.mysql.relay;

import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;

/**
 * Asks the engine that a {@link BinlogServer} feeds what it has applied. Called on the relay's threads, one at a time;
 * may block.
 */
@FunctionalInterface
public interface AppliedWait {
    /**
     * Waits until the engine has applied everything up to {@code position}.
     *
     * @return false when it has not in time
     * @throws EngineException if it cannot be asked now
     */
    boolean await(EnginePosition position, Duration timeout);

    /** Whether the engine may receive transaction {@code seq} now; see {@link RelayGate#await}. */
    default boolean admits(long seq, Duration timeout) throws InterruptedException {
        return true;
    }

    /** The engine has applied everything, and gets a definition next; see {@link Engine#prepareForDefinition}. */
    default long prepareForDefinition(long known) {
        return known;
    }

    /** The engine has applied all definitions that it has received, and they may now be made durable. */
    default void definitionsApplied() {}

    /** Tells whether the engine has received a definition that {@link #definitionsApplied} has not covered yet. */
    default boolean hasUnsyncedDefinitions() {
        return false;
    }
}
