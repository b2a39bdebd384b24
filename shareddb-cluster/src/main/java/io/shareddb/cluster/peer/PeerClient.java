package io.shareddb.cluster.peer;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.PeerAddress;
import java.util.concurrent.CompletionStage;

/**
 * Sends requests to other nodes. Thread-safe and non-blocking. Every stage completes within a timeout or fails with
 * {@link PeerException}.
 */
public interface PeerClient {
    /** Fetches the identity and status of the node at {@code address}. */
    CompletionStage<PeerReport> fetchReport(PeerAddress address);

    /**
     * Proposes a bootstrap plan to a node. The node persists the plan before it responds.
     *
     * @return the plan that the node has accepted: {@code plan}, or an earlier plan to which the node is still bound;
     *     fails with
     *     {@link OperationException} if the plan does not apply to the node
     */
    CompletionStage<Membership> propose(PeerAddress address, Membership plan);

    /** Notifies a node of this node's current address. */
    CompletionStage<Member> announce(PeerAddress address, Member self);
}
