package io.shareddb.proxy.stats;

/**
 * The measurements of one completed statement.
 *
 * @param micros the time from its arrival to the end of its response
 * @param leader whether the leader executed it rather than this follower
 * @param failed whether the client received an error
 * @param fullScan whether the engine reported that it used no index
 * @param rowsSent the number of rows sent to the client
 * @param rowsChanged the number of affected rows, as counted by the engine
 */
public record Execution(
        long micros, boolean leader, boolean failed, boolean fullScan, long rowsSent, long rowsChanged) {}
