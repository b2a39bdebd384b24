package io.shareddb.proxy.stats;

/**
 * One statement that has ended.
 *
 * @param micros from its arrival to the end of its answer
 * @param leader the leader executed it, and not this follower
 * @param failed the client got an error
 * @param fullScan the engine says that it found no index for it
 * @param rowsSent to the client
 * @param rowsChanged as the engine counts them
 */
public record Execution(
        long micros, boolean leader, boolean failed, boolean fullScan, long rowsSent, long rowsChanged) {}
