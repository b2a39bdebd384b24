package io.shareddb.cluster.role.reconcile;

import io.shareddb.cluster.member.StateStore;
import java.util.Optional;

/**
 * The persistent state of the data of a replica set's member. Nodes of other engine families store none.
 *
 * @param complete whether the engine has been consistent since it was last empty, and may so have acknowledged writes
 */
public record ReplicaCopy(boolean complete) {
    private static final String DOCUMENT_NAME = "replica";

    public static Optional<ReplicaCopy> read(StateStore store) {
        return store.readRecord(DOCUMENT_NAME, ReplicaCopy.class, "restore the file");
    }

    /** Stores this state durably. */
    public void write(StateStore store) {
        store.writeRecord(DOCUMENT_NAME, this);
    }
}
