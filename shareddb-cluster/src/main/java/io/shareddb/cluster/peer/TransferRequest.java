package io.shareddb.cluster.peer;

import org.jspecify.annotations.Nullable;

/**
 * A request to the leader for a switchover.
 *
 * @param to the name or id of the new leader, or null for the best candidate
 * @param force whether to abort client work if client activity never pauses
 */
public record TransferRequest(@Nullable String to, boolean force) {}
