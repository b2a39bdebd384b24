package io.shareddb.cluster.peer;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.PeerAddress;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Sends requests to other nodes. Thread-safe and non-blocking. Every stage completes within a timeout or fails with
 * {@link PeerException}.
 */
public interface PeerClient {
    /** Fetches the identity and status of the node at {@code address}. */
    CompletionStage<PeerReport> fetchReport(PeerAddress address);

    /** Like {@link #fetchReport}, but waits longer for a connection if the earlier ones to that peer were slow. */
    default CompletionStage<PeerReport> pollReport(PeerAddress address) {
        return fetchReport(address);
    }

    /**
     * Passes the current report of a node to {@code listener}, at once and then at least every 1.5 s, until the
     * listener returns false. The watch may also end after any report, and the caller then starts a new one.
     *
     * @return a stage that completes when the watch ends; it has no timeout, but fails if the node stops responding
     */
    default CompletionStage<Void> watchReports(PeerAddress address, Predicate<PeerReport> listener) {
        return fetchReport(address).thenAccept(report -> {
            var _ = listener.test(report); // The watch ends in either case.
        });
    }

    /**
     * Proposes a bootstrap plan to a node. The node persists the plan before it responds.
     *
     * @return the plan that the node has accepted: {@code plan}, or an earlier plan to which the node is still bound;
     *     fails with
     *     {@link OperationException} if the plan does not apply to the node
     */
    CompletionStage<Membership> propose(PeerAddress address, Membership plan);

    /** Calls {@link PeerStatusPoller#onAnnouncement} on a node. */
    CompletionStage<Member> announce(PeerAddress address, Member self);
}
