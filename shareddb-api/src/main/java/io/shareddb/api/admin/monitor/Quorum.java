package io.shareddb.api.admin.monitor;

import io.shareddb.cluster.peer.Redundancy;
import java.util.List;

/**
 * The voter counts that determine whether writes can commit.
 *
 * @param voters the total number of voters
 * @param needed the number of voters that form a quorum
 * @param alive the number of voters that can vote now; if there is a leader, it must replicate to them
 * @param canLose the number of live voters that may fail, including the leader, without a long pause of writes
 */
public record Quorum(int voters, int needed, int alive, int canLose) {
    static Quorum of(List<NodeView> nodes, Redundancy redundancy) {
        long voters =
                nodes.stream().filter(node -> Boolean.TRUE.equals(node.votes())).count();
        long alive = nodes.stream().filter(NodeView::countsTowardQuorum).count();
        return new Quorum((int) voters, redundancy.needed(), (int) alive, redundancy.canLose());
    }
}
