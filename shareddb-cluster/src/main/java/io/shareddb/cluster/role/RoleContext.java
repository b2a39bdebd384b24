package io.shareddb.cluster.role;

import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.cluster.role.loop.StatusReason;

/**
 * The state and services that the components of one role share.
 *
 * @param trouble the human-readable status reason from the last step
 * @param wake schedules the role's next step; may be called from any thread
 * @param publish publishes the current role; role thread only
 */
record RoleContext(
        RoleParts parts,
        RoleSettings settings,
        RoleExecutor thread,
        RoleInputs inputs,
        EngineRunner runner,
        StatusReason trouble,
        Runnable wake,
        Runnable publish) {
    BackOff backOff() {
        return new BackOff(thread, settings.firstBackOff(), settings.maxBackOff());
    }

    long millisSince(long nanos) {
        return (thread.nanoTime() - nanos) / 1_000_000;
    }
}
