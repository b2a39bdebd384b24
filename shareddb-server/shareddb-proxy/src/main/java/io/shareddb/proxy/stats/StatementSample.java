package io.shareddb.proxy.stats;

/**
 * The measurements of one completed statement.
 *
 * @param micros the time from the statement's arrival to the end of its response
 * @param leader whether the statement ran on the leader rather than on this follower
 * @param failed whether the client received an error
 * @param fullScan whether the engine reported that the statement used no index
 * @param rowsSent the number of rows sent to the client
 * @param rowsChanged the number of affected rows, as counted by the engine
 */
public record StatementSample(
        long micros, boolean leader, boolean failed, boolean fullScan, long rowsSent, long rowsChanged) {}
