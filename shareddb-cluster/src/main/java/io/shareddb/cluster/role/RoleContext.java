package io.shareddb.cluster.role;

import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.cluster.role.loop.StatusReason;

/**
 * The state and services that the components of one role share.
 *
 * @param statusReason the human-readable status reason from the last step
 * @param wake schedules the role's next step; may be called from any thread
 * @param publish publishes the current role; role thread only
 */
record RoleContext(
        RoleDependencies parts,
        RoleSettings settings,
        RoleExecutor executor,
        RoleInputs inputs,
        EngineSupervisor runner,
        StatusReason statusReason,
        Runnable wake,
        Runnable publish) {
    BackOff newBackOff() {
        return new BackOff(executor, settings.firstBackOff(), settings.maxBackOff());
    }

    long millisSince(long startNanos) {
        return (executor.nanoTime() - startNanos) / 1_000_000;
    }
}
