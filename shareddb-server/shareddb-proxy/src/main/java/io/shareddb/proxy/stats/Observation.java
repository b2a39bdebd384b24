package io.shareddb.proxy.stats;

import org.jspecify.annotations.Nullable;

/**
 * The state of a running statement, as the engine reports it.
 *
 * @param locked whether the statement is waiting for a lock
 * @param replicating whether its commit is waiting for a quorum
 * @param blocker a description of the lock holder; null if unknown
 * @param rowsRead the number of rows read; null if the engine does not report it
 */
public record Observation(
        boolean locked,
        boolean replicating,
        @Nullable String blocker,
        @Nullable Long rowsRead) {}
