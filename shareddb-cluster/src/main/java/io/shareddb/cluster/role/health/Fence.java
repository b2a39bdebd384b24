package io.shareddb.cluster.role.health;

import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import java.util.Optional;

/**
 * Takes the engine of a node that makes no progress out of service. The proxy of a fenced node forwards all statements
 * to the leader. A fence exists only in memory and leaves the engine alone, so the node can continue in the same role.
 *
 * @param reason the human-readable cause
 * @param leader the leader according to the other nodes, because this node's own knowledge may be outdated
 * @param epoch the epoch of {@code leader}, or 0 if there is none
 */
public record Fence(String reason, Optional<NodeId> leader, long epoch) {
    /** Returns the view that replaces {@code published}. A node that is starting, reseeding or stopping stays so. */
    public RoleView applyTo(RoleView published) {
        NodeState state = isInService(published) ? NodeState.FAILED : published.state();
        return new RoleView(state, reason, epoch, leader, false, false, false);
    }

    /** Returns whether a fence changes the state of a node with this view. A witness follows without being readable. */
    public static boolean isInService(RoleView view) {
        return view.readable() || view.state() == NodeState.LEADING || view.state() == NodeState.FOLLOWING;
    }
}
