package io.shareddb.cluster.peer;

import io.shareddb.cluster.member.Member;

/**
 * A new node's request to join an existing cluster. Idempotent.
 *
 * @param clusterName the cluster name in the node's configuration
 * @param member the node, with its advertised addresses
 * @param empty whether the node has no data in an engine, so that it does not need the complete log
 * @param forwarded whether a member has forwarded the request to the presumed leader
 */
public record JoinRequest(String clusterName, Member member, boolean empty, boolean forwarded) {
    /** Returns a copy of this request that is marked as forwarded. */
    public JoinRequest asForwarded() {
        return new JoinRequest(clusterName, member, empty, true);
    }
}
