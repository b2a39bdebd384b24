package io.shareddb.server.chaos;

import java.time.Duration;

/**
 * One fault of a schedule.
 *
 * @param number its position in the schedule, from 1
 * @param leader whether it targets the current leader rather than a follower
 * @param hold its duration, if this kind of fault has one
 * @param awaitRecovery whether the cluster may recover before the next fault, which otherwise starts after
 *     {@code pause}
 * @param pause the time until the next fault
 * @param salt the seed for random choices during the injection
 */
record Fault(
        int number, FaultKind kind, boolean leader, Duration hold, boolean awaitRecovery, Duration pause, long salt) {
    /** Returns the name of the group in which the report compares similar faults. */
    String group() {
        boolean omitRole = !kind.keepsQuorum() || kind == FaultKind.TRANSFER || kind.followersOnly();
        return kind.id() + (omitRole ? "" : leader ? " of the leader" : " of a follower");
    }

    @Override
    public String toString() {
        return "#" + number + " " + group() + " for " + hold.toMillis() + " ms"
                + (awaitRecovery ? "" : ", next fault after " + pause.toMillis() + " ms");
    }
}
