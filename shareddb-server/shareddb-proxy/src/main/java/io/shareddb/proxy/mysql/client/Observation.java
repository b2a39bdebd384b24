package io.shareddb.proxy.mysql.client;

import org.jspecify.annotations.Nullable;

/**
 * What an engine says of a statement that it executes.
 *
 * @param locked it waits for a lock
 * @param replicating its commit waits for a majority
 * @param blocker who holds the lock, for people; null if that is not known
 * @param rowsRead null where the engine does not tell
 */
public record Observation(
        boolean locked,
        boolean replicating,
        @Nullable String blocker,
        @Nullable Long rowsRead) {}
