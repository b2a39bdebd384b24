package io.shareddb.cluster.role;

import io.shareddb.log.raft.LogSettings;
import java.time.Duration;

/**
 * Timeouts and limits for the life cycle of a node.
 *
 * @param pollInterval the interval between polls of a busy engine; a longer interval delays the detection of lag and of
 *     a stopped applier
 * @param catchUpTimeout the time allowed to apply all committed transactions after an election; the node then gives up
 *     leadership if its applier has stalled or another node has caught up
 * @param openTimeout the time allowed for each step of a promotion after catching up; if it is too long, clients keep
 *     waiting for a node that cannot become writable
 * @param fenceTimeout the time allowed to become read-only after losing leadership; the engine is then killed to abort
 *     pending commits
 * @param drainTimeout the time allowed to finish pending client requests during a planned stop
 * @param transferTimeout the time allowed for each attempt to transfer leadership
 * @param stopTimeout the time allowed for a graceful engine shutdown
 * @param killTimeout the time without a response after which the engine is killed and restarted
 * @param failoverTimeout the time without a response from the engine after which other nodes take over its reads and,
 *     if possible, its leadership
 * @param firstBackOff the delay before the first retry; it doubles with each failure
 * @param maxBackOff the longest delay between two attempts
 * @param failureThreshold the number of consecutive failures after which the node reports that it needs an
 *     administrator; the node keeps retrying
 * @param replayLimit the number of transactions that an empty engine may replay instead of loading a snapshot
 * @param readConflictWait the time for which reads may block the applier, unless this node has been elected
 * @param switchoverWait the longest time for which a switchover holds new client work while running work finishes
 */
public record RoleSettings(
        Duration pollInterval,
        Duration catchUpTimeout,
        Duration openTimeout,
        Duration fenceTimeout,
        Duration drainTimeout,
        Duration transferTimeout,
        Duration stopTimeout,
        Duration killTimeout,
        Duration failoverTimeout,
        Duration firstBackOff,
        Duration maxBackOff,
        int failureThreshold,
        long replayLimit,
        Duration readConflictWait,
        Duration switchoverWait) {
    /** Returns settings that suit nodes on one machine or in one data centre. */
    public static RoleSettings defaults() {
        return defaults(Duration.ZERO, Duration.ofSeconds(2), Duration.ofSeconds(3));
    }

    /** Returns the defaults for a log with the given heartbeat interval, which may prolong a leadership transfer. */
    public static RoleSettings defaults(Duration heartbeat, Duration readConflictWait, Duration switchoverWait) {
        return new RoleSettings(
                Duration.ofMillis(200),
                Duration.ofSeconds(30),
                Duration.ofSeconds(10),
                Duration.ofMillis(200),
                Duration.ofSeconds(5),
                LogSettings.transferTimeout(Duration.ofSeconds(2), heartbeat),
                Duration.ofSeconds(10),
                Duration.ofSeconds(20),
                Duration.ofSeconds(5),
                Duration.ofMillis(200),
                Duration.ofSeconds(10),
                3,
                10_000,
                readConflictWait,
                switchoverWait);
    }
}
