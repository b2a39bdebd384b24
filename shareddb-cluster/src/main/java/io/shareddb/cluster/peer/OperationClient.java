package io.shareddb.cluster.peer;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.peer.OperationService.DrainRequest;
import io.shareddb.cluster.peer.OperationService.RemoveRequest;
import io.shareddb.cluster.peer.OperationService.TransferRequest;
import io.shareddb.cluster.peer.OperationService.TransferResult;
import io.shareddb.log.LogStart;
import io.shareddb.log.Members;
import io.shareddb.log.Position;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Requests operations from other nodes. Thread-safe and non-blocking.
 *
 * <p>Every stage completes within a timeout. It fails with {@link OperationException} if the operation was not
 * performed, and with {@link PeerException} if the outcome is unknown.
 */
public interface OperationClient {
    /** Asks the leader to transfer leadership, which can take a few seconds. */
    CompletionStage<TransferResult> transfer(PeerAddress leader, TransferRequest request);

    /** Asks a node to start or cancel a drain. */
    CompletionStage<DrainRequest> drain(PeerAddress address, DrainRequest request);

    /** Asks the leader to remove a node. */
    CompletionStage<RemoveRequest> remove(PeerAddress leader, RemoveRequest request);

    /** Asks to join the cluster. Any member forwards the request to the leader. */
    CompletionStage<JoinResult> join(PeerAddress address, JoinRequest request);

    /**
     * A new node's request to join an existing cluster. Idempotent.
     *
     * @param clusterName the cluster name in the node's configuration
     * @param member the node, with its advertised addresses
     * @param empty whether the node has no engine data, in which case it does not need the complete log
     * @param forwarded whether a member has forwarded the request to the presumed leader
     */
    record JoinRequest(String clusterName, Member member, boolean empty, boolean forwarded) {
        /** Returns a copy of this request that is marked as forwarded. */
        public JoinRequest asForwarded() {
            return new JoinRequest(clusterName, member, empty, true);
        }
    }

    /**
     * The response to a successful join request. The node is now a Raft member, but does not vote until it
     * has caught up.
     *
     * @param formation the cluster's initial membership
     * @param members the current members and their addresses
     * @param start the start of the node's log, or null to start at the first entry
     */
    record JoinResult(
            Membership formation,
            List<Member> members,
            @Nullable Start start) {
        /**
         * The JSON form of a {@link LogStart}.
         *
         * @param payload the payload, encoded in Base64
         */
        public record Start(long term, long index, Members members, String payload) {
            public static Start of(LogStart start) {
                ByteBuffer payload = start.payload().duplicate();
                byte[] bytes = new byte[payload.remaining()];
                payload.get(bytes);
                return new Start(
                        start.position().term(),
                        start.position().index(),
                        start.members(),
                        Base64.getEncoder().encodeToString(bytes));
            }

            /**
             * Converts this record to a {@link LogStart}.
             *
             * @throws IllegalArgumentException if the values are invalid
             */
            public LogStart toLogStart() {
                return new LogStart(
                        new Position(term, index),
                        members,
                        ByteBuffer.wrap(Base64.getDecoder().decode(payload)).asReadOnlyBuffer());
            }
        }
    }
}
