package io.shareddb.api.peer;

import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.RecoveryPlan;
import io.shareddb.cluster.peer.OperationClient.JoinRequest;
import io.shareddb.cluster.peer.OperationClient.JoinResult;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.OperationService;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.recovery.ReplicaPromotion.Candidate;
import io.shareddb.engine.history.outcome.WriteFence;
import io.shareddb.engine.snapshot.SnapshotFormat;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.engine.spi.EngineAccount;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The services that a node offers to its peers. The inherited operations act on this node only. Thread-safe. */
public interface ClusterService extends OperationService {
    /** Returns the identity and status of this node. Does not block. */
    PeerReport report();

    /**
     * Accepts a bootstrap plan and persists it.
     *
     * @return the plan that this node has accepted
     * @throws IllegalArgumentException if the plan does not apply to this node
     */
    Membership acceptPlan(Membership plan);

    /**
     * Adds a new node to the cluster, or forwards the request to the leader. The stage fails with
     * {@link io.shareddb.cluster.peer.OperationException} if the node cannot join.
     */
    CompletionStage<JoinResult> join(JoinRequest request);

    /** See {@link io.shareddb.cluster.peer.PeerStatusPoller#onAnnouncement}. */
    CompletionStage<Member> announce(Member member);

    /**
     * Looks up accounts in the local engine. The stage fails with {@link io.shareddb.cluster.peer.OperationException}
     * if the engine is not running.
     */
    CompletionStage<AccountResponse> accounts(AccountQuery query);

    /**
     * Changes a password. The stage fails with {@link io.shareddb.cluster.peer.OperationException} if this node is not
     * the leader.
     */
    CompletionStage<PasswordResult> changePassword(PasswordRequest request);

    /** See {@link io.shareddb.cluster.role.Role#captureMarker}. */
    CompletionStage<Long> captureMarker();

    /** Returns this leader's current fence. The stage fails unless this node accepts writes and has a quorum. */
    CompletionStage<WriteFence> writeFence();

    /** Returns a source for a snapshot of the local engine, or empty if none is currently available in this format. */
    Optional<SnapshotSource> snapshot(SnapshotFormat format);

    /**
     * Handles a management API request that another node has forwarded. Blocks.
     *
     * @throws io.shareddb.engine.admin.ProblemException if the endpoint rejects the request
     */
    ForwardedResponse handleForwarded(ForwardedRequest request) throws Exception;

    /** Describes this replica for a promotion. The stage fails if this node is a voter or reaches one. Blocks. */
    default CompletionStage<Candidate> candidate() {
        return CompletableFuture.failedFuture(new OperationException("this node is not a replica"));
    }

    /** Restarts this replica as the first node of a promotion, under the conditions of {@link #candidate}. */
    default CompletionStage<RecoveryPlan> promote(RecoveryPlan plan) {
        return CompletableFuture.failedFuture(new OperationException("this node is not a replica"));
    }

    /** Calls {@link io.shareddb.cluster.role.Role#confirmApplied}. */
    default CompletionStage<Boolean> confirmApplied(String position) {
        return CompletableFuture.completedFuture(false);
    }

    /**
     * A request for the accounts on another node's engine that may match a client.
     *
     * @param user the user name that the client sent
     * @param minSeq the last transaction that the asking node knows of; a node that lacks it must not answer
     */
    record AccountQuery(String user, long minSeq) {}

    /**
     * The accounts of an engine, sent to a node whose own engine is not running.
     *
     * @param accounts the accounts, in no particular order
     */
    record AccountResponse(List<EngineAccount> accounts) {
        public AccountResponse {
            accounts = List.copyOf(accounts);
        }
    }

    /**
     * A request to set an account's password. If the account does not exist, it is created with all privileges.
     *
     * @param account the account's name, which the engine's family interprets
     * @param password the new password
     */
    record PasswordRequest(String account, String password) {
        /** Returns the account's name, omitting the password. */
        @Override
        public String toString() {
            return account;
        }
    }

    /**
     * The result of a {@link PasswordRequest}.
     *
     * @param created whether the account had to be created
     */
    record PasswordResult(boolean created) {}
}
