package io.shareddb.cluster.storage;

import java.time.Duration;

/**
 * The limits on a node's disk usage.
 *
 * @param logBytes the maximum size of the log; entries that are still needed are retained even above this size
 * @param logAge how long log entries are retained
 * @param warnBytes the free space below which the node logs a warning
 * @param refuseBytes the free space below which the node refuses writes
 */
public record StorageLimits(long logBytes, Duration logAge, long warnBytes, long refuseBytes) {}
