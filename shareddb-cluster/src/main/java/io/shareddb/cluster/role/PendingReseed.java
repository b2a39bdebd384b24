package io.shareddb.cluster.role;

import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.role.reconcile.PersistentRoleState;
import java.util.Optional;

/** Reads whether a stopped node will reseed its engine at the next start. Stateless. */
public final class PendingReseed {
    private PendingReseed() {}

    /** Returns why the engine must be reseeded, or empty if no reseed is pending. */
    public static Optional<String> readReason(StateStore store) {
        return Optional.ofNullable(new PersistentRoleState(store).reseedReason());
    }
}
