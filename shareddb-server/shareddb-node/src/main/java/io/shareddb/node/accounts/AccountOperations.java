package io.shareddb.node.accounts;

import io.shareddb.api.peer.ClusterService.AccountQuery;
import io.shareddb.api.peer.ClusterService.AccountResponse;
import io.shareddb.api.peer.ClusterService.PasswordRequest;
import io.shareddb.api.peer.ClusterService.PasswordResult;
import io.shareddb.api.peer.HttpPeerClient;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.spi.EngineAccount;
import io.shareddb.log.NodeId;
import io.shareddb.log.history.LogHistory;
import io.shareddb.node.member.ClusterMember;
import io.shareddb.proxy.NodeProxy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up accounts and resets passwords, on this node's engine or through other nodes. Thread-safe. Methods block
 * until the engine responds.
 */
public final class AccountOperations {
    private static final Logger log = LoggerFactory.getLogger(AccountOperations.class);

    private final ClusterMember member;
    private final NodeProxy proxy;
    private final HttpPeerClient peers;

    public AccountOperations(ClusterMember member, NodeProxy proxy, HttpPeerClient peers) {
        this.member = member;
        this.proxy = proxy;
        this.peers = peers;
    }

    /** Returns the matching accounts of this node's engine, unless this node's log is behind the asking node's. */
    public AccountResponse findLocal(AccountQuery query) {
        return findLocal(query, member.history(), proxy::findAccounts);
    }

    /** Returns the matching accounts of {@code engine}, unless {@code history} is behind the asking node's log. */
    public static AccountResponse findLocal(
            AccountQuery query, LogHistory history, Function<String, List<EngineAccount>> engine) {
        try {
            history.awaitRecentCommit(query.minSeq());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (history.committed().seq() < query.minSeq()) {
            throw new OperationException(
                    "this node lacks transaction " + query.minSeq() + ", which may change accounts");
        }
        try {
            return new AccountResponse(engine.apply(query.user()));
        } catch (EngineException e) {
            throw new OperationException(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the accounts of {@code user} from the first peer that responds. The leader is queried first.
     *
     * @throws IOException if no peer returns its accounts
     */
    public static List<EngineAccount> findOnPeers(ClusterMember member, HttpPeerClient peers, String user)
            throws IOException {
        NodeId leader = member.role().view().leader().orElse(null);
        List<Member> candidates = new ArrayList<>(member.members());
        candidates.removeIf(peer -> peer.id().equals(member.localId()));
        candidates.sort((a, b) -> Boolean.compare(b.id().equals(leader), a.id().equals(leader)));
        AccountQuery query = new AccountQuery(user, member.history().committed().seq());
        String lastError = "there is no other node";
        for (Member peer : candidates) {
            try {
                return peers.fetchAccounts(peer.clusterAddress(), query)
                        .toCompletableFuture()
                        .join()
                        .accounts();
            } catch (CompletionException e) {
                lastError = String.valueOf(e.getMessage());
            }
        }
        throw new IOException("no other node returned its accounts: " + lastError);
    }

    /** Resets a password on the leader's engine, from which the change replicates to all nodes. */
    public CompletionStage<PasswordResult> resetPassword(PasswordRequest request) {
        Optional<NodeId> leader = member.role().view().leader();
        if (leader.isEmpty()) {
            return CompletableFuture.failedFuture(new OperationException("there is no leader now; try again"));
        }
        if (leader.get().equals(member.localId())) {
            return CompletableFuture.completedFuture(resetPasswordLocally(request));
        }
        return member.member(leader.get())
                .map(leaderMember -> peers.setPassword(leaderMember.clusterAddress(), request))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new OperationException("the leader's address is unknown: " + leader.get())));
    }

    /**
     * Resets a password on this node's engine. Creates the account with all privileges if it does not exist.
     *
     * @throws OperationException if this node is not a writable leader, or if the change is refused
     */
    public PasswordResult resetPasswordLocally(PasswordRequest request) {
        EngineProcess leaderEngine = member.engine()
                .filter(process -> member.role().view().writable())
                .orElseThrow(() -> new OperationException(
                        "this node is not the leader, or does not accept writes now; try again"));
        try {
            boolean created = proxy.resetPassword(leaderEngine, request.account(), request.password());
            log.warn("password of {} was reset from a node's machine: created={}", request, created);
            return new PasswordResult(created);
        } catch (EngineException e) {
            throw new OperationException(String.valueOf(e.getMessage()));
        }
    }
}
