package io.shareddb.node.runtime;

import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.http.server.ManagementServer;
import io.shareddb.api.peer.ClusterService;
import io.shareddb.api.peer.HttpPeerClient;
import io.shareddb.cluster.bootstrap.Bootstrap;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.member.RecoveryPlan;
import io.shareddb.cluster.peer.OperationClient.JoinRequest;
import io.shareddb.cluster.peer.OperationClient.JoinResult;
import io.shareddb.cluster.peer.OperationService.DrainRequest;
import io.shareddb.cluster.peer.OperationService.RemoveRequest;
import io.shareddb.cluster.peer.OperationService.TransferRequest;
import io.shareddb.cluster.peer.OperationService.TransferResult;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.recovery.ReplicaPromotion.Candidate;
import io.shareddb.engine.history.outcome.WriteFence;
import io.shareddb.engine.snapshot.SnapshotFormat;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.ReadDemand;
import io.shareddb.node.accounts.AccountOperations;
import io.shareddb.node.member.ClusterMember;
import io.shareddb.node.member.CurrentMember;
import io.shareddb.node.member.Operations;
import io.shareddb.proxy.NodeProxy;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Serves requests from other nodes. Thread-safe.
 *
 * @param announcedPeers receives the members of a cluster that is adding this node
 */
record PeerHandler(
        Member self,
        CurrentMember member,
        Supplier<PeerReport> reports,
        Bootstrap bootstrap,
        Set<PeerAddress> announcedPeers,
        NodeProxy proxy,
        ManagementServer management,
        HttpPeerClient peers,
        Promoter promoter)
        implements ClusterService {
    private static final int MAX_ANNOUNCED_PEERS = 20;

    @Override
    public PeerReport report() {
        return reports.get();
    }

    @Override
    public Membership acceptPlan(Membership plan) {
        return bootstrap.acceptPlan(plan);
    }

    @Override
    public CompletionStage<TransferResult> transfer(TransferRequest request) {
        return member.call(joined -> operations(joined).transferLocally(request));
    }

    @Override
    public CompletionStage<DrainRequest> drain(DrainRequest request) {
        return member.call(joined -> operations(joined).drainLocally(request));
    }

    @Override
    public CompletionStage<RemoveRequest> remove(RemoveRequest request) {
        return member.call(joined -> operations(joined).removeLocally(request));
    }

    @Override
    public CompletionStage<JoinResult> join(JoinRequest request) {
        return member.call(joined -> operations(joined).join(request));
    }

    @Override
    public CompletionStage<AccountResponse> accounts(AccountQuery query) {
        return member.call(joined ->
                CompletableFuture.completedFuture(new AccountOperations(joined, proxy, peers).findLocal(query)));
    }

    @Override
    public CompletionStage<PasswordResult> changePassword(PasswordRequest request) {
        return member.call(joined -> CompletableFuture.completedFuture(
                new AccountOperations(joined, proxy, peers).resetPasswordLocally(request)));
    }

    @Override
    public CompletionStage<Boolean> confirmApplied(String position) {
        return member.call(joined -> {
            joined.history().expedite(ReadDemand.WAITING);
            return joined.role().confirmApplied(position);
        });
    }

    @Override
    public CompletionStage<Long> captureMarker() {
        return member.call(joined -> joined.role().captureMarker());
    }

    @Override
    public CompletionStage<WriteFence> writeFence() {
        return member.call(ClusterMember::writeFence);
    }

    @Override
    public CompletionStage<Candidate> candidate() {
        return member.call(ClusterMember::candidate);
    }

    @Override
    public CompletionStage<RecoveryPlan> promote(RecoveryPlan plan) {
        return promoter.start(plan);
    }

    @Override
    public CompletionStage<Member> announce(Member announced) {
        Optional<ClusterMember> joined = member.get();
        if (joined.isPresent()) {
            return joined.get().poller().onAnnouncement(announced);
        }
        if (announcedPeers.size() < MAX_ANNOUNCED_PEERS) {
            announcedPeers.add(announced.clusterAddress());
        }
        return CompletableFuture.completedFuture(announced);
    }

    @Override
    public ForwardedResponse handleForwarded(ForwardedRequest request) throws Exception {
        return management.handleForwarded(request);
    }

    @Override
    public Optional<SnapshotSource> snapshot(SnapshotFormat format) {
        return member.get().flatMap(joined -> joined.snapshot(format));
    }

    private Operations operations(ClusterMember joined) {
        return new Operations(self, joined, peers);
    }
}
