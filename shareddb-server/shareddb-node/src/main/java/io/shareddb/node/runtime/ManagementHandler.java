package io.shareddb.node.runtime;

import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.api.admin.cluster.PromotionService;
import io.shareddb.api.peer.HttpPeerClient;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationService.DrainRequest;
import io.shareddb.cluster.peer.OperationService.RemoveRequest;
import io.shareddb.cluster.peer.OperationService.TransferRequest;
import io.shareddb.cluster.peer.OperationService.TransferResult;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.log.Members;
import io.shareddb.node.member.ClusterMember;
import io.shareddb.node.member.CurrentMember;
import io.shareddb.node.member.Operations;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Serves requests from the management API. Thread-safe. */
record ManagementHandler(
        String clusterName,
        Member self,
        LocalNode local,
        CurrentMember current,
        Supplier<NodeStatus> statusSource,
        HttpPeerClient peerClient,
        PromotionService promotions)
        implements ManagementService {

    @Override
    public Optional<String> clusterId() {
        return local.formedCluster().map(Membership::clusterId);
    }

    @Override
    public Member member() {
        return self;
    }

    @Override
    public NodeStatus status() {
        return statusSource.get();
    }

    @Override
    public Optional<Members> logMembers() {
        return current.get().flatMap(joined -> joined.membershipManager().members());
    }

    @Override
    public CompletionStage<RemoveRequest> remove(RemoveRequest request) {
        return current.call(joined -> operations(joined).remove(request));
    }

    @Override
    public List<PeerStatus> peers() {
        return current.get().map(ClusterMember::peers).orElse(List.of());
    }

    @Override
    public CompletionStage<TransferResult> transfer(TransferRequest request) {
        return current.call(joined -> operations(joined).transfer(request));
    }

    @Override
    public CompletionStage<DrainRequest> drain(DrainRequest request) {
        return current.call(joined -> operations(joined).drain(request));
    }

    @Override
    public CompletionStage<Void> reseed(String reason) {
        return current.call(joined -> joined.role().reseed(reason));
    }

    @Override
    public CompletionStage<PeerReport> report(String address) {
        return peerClient.fetchReport(PeerAddress.parse(address, self.clusterPort()));
    }

    @Override
    public CompletionStage<Member> announce(String address) {
        return peerClient.announce(PeerAddress.parse(address, self.clusterPort()), self);
    }

    private Operations operations(ClusterMember joined) {
        return new Operations(self, joined, peerClient);
    }
}
