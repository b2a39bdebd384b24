package io.shareddb.cluster.peer;

import org.jspecify.annotations.Nullable;

/**
 * A request to the leader to remove a node permanently.
 *
 * @param node the name or id of the node
 * @param force whether to remove the node even if too few of the remaining nodes are reachable
 * @param replacing the reason if the node requests its own removal in order to rejoin under a new id, or null for an
 *     administrator's request
 */
public record RemoveRequest(
        String node, boolean force, @Nullable String replacing) {
    /** Creates an administrator's request. */
    public RemoveRequest(String node, boolean force) {
        this(node, force, null);
    }
}
