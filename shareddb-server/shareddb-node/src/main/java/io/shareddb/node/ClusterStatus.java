package io.shareddb.node;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of a cluster as one node sees it, which {@code shareddb status} shows too. Immutable.
 *
 * @param summary a sentence for people, such as {@code 2 of 3 nodes healthy; node2 is unreachable}
 * @param localNode the name of the node that has this view
 * @param leader the name of the leader, if one is known
 * @param committedSeq the number of the last transaction that is known to be committed
 * @param tolerableFailures the number of voters that can fail now without an outage
 * @param nodes all members, in the order of their names
 */
public record ClusterStatus(
        Health health,
        String summary,
        String localNode,
        Optional<String> leader,
        long committedSeq,
        int tolerableFailures,
        List<Node> nodes) {
    /** The overall condition of a cluster. */
    public enum Health {
        OK,
        /** Clients are served, but the cluster needs attention. */
        WARNING,
        /** Clients are affected. */
        ERROR
    }

    /**
     * One member.
     *
     * @param role the member's role, which is {@code NONE} while it is unreachable
     * @param healthy whether the member leads or follows, receives the log, and can write to its disk
     * @param reason an explanation of the member's state for people; may be empty
     * @param lagTransactions the number of committed transactions that its engine has not applied, if that is known
     */
    public record Node(
            String name,
            SharedDbNode.Role role,
            boolean reachable,
            boolean healthy,
            String reason,
            OptionalLong lagTransactions) {}

    public ClusterStatus {
        nodes = List.copyOf(nodes);
    }
}
