package io.shareddb.cluster.role;

import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.role.reconcile.RolePlan;
import java.util.Optional;

/** Reads whether a stopped node will reseed its engine at the next start. Stateless. */
public final class PendingRebuild {
    private PendingRebuild() {}

    /** Returns why the engine must be reseeded, or empty if no reseed is pending. */
    public static Optional<String> of(StateStore store) {
        return Optional.ofNullable(new RolePlan(store).reseed());
    }
}
