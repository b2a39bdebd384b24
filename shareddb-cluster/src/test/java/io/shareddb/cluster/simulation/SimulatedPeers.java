package io.shareddb.cluster.simulation;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.peer.OperationClient.JoinRequest;
import io.shareddb.cluster.peer.OperationClient.JoinResult;
import io.shareddb.cluster.peer.OperationService.RemoveRequest;
import io.shareddb.cluster.peer.PeerClient;
import io.shareddb.cluster.peer.PeerException;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.log.NodeId;
import io.shareddb.log.simulation.SimulatedNetwork;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The cluster API over the simulated network. A request times out if it gets no response. */
final class SimulatedPeers implements PeerClient {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

    /** Finds the node that currently runs at an address. */
    interface Directory {
        @Nullable
        ModelNode nodeAt(PeerAddress address);
    }

    private final NodeId localId;
    private final SimulatedProcess process;
    private final SimulatedNetwork network;
    private final Directory directory;

    SimulatedPeers(NodeId localId, SimulatedProcess process, SimulatedNetwork network, Directory directory) {
        this.localId = localId;
        this.process = process;
        this.network = network;
        this.directory = directory;
    }

    private <T> CompletionStage<T> send(PeerAddress address, Function<ModelNode, CompletionStage<T>> handler) {
        CompletableFuture<T> response = new CompletableFuture<>();
        process.schedule(
                REQUEST_TIMEOUT,
                () -> response.completeExceptionally(
                        new PeerException(PeerException.Reason.UNREACHABLE, address + " does not respond")));
        ModelNode peer = directory.nodeAt(address);
        if (peer == null) {
            process.schedule(
                    Duration.ofMillis(1),
                    () -> response.completeExceptionally(
                            new PeerException(PeerException.Reason.UNREACHABLE, "no node listens at " + address)));
            return response;
        }
        network.transmit(localId, peer.id(), () -> {
            peer.run(() -> handler.apply(peer)
                    .whenComplete((result, failure) -> network.transmit(
                            peer.id(),
                            localId,
                            () -> process.run(() -> {
                                if (failure == null) {
                                    response.complete(result);
                                } else {
                                    response.completeExceptionally(failure);
                                }
                            }))));
        });
        return response;
    }

    @Override
    public CompletionStage<PeerReport> fetchReport(PeerAddress address) {
        return send(address, peer -> CompletableFuture.completedFuture(peer.report()));
    }

    CompletionStage<Boolean> confirmApplied(PeerAddress address, String position) {
        return send(address, peer -> peer.confirmApplied(position));
    }

    CompletionStage<JoinResult> join(PeerAddress address, JoinRequest request) {
        return send(address, peer -> peer.join(request));
    }

    CompletionStage<RemoveRequest> remove(PeerAddress leader, RemoveRequest request) {
        return send(
                leader,
                peer -> peer.membership()
                        .replace(new NodeId(request.node()), Objects.requireNonNull(request.replacing()))
                        .thenApply(members -> request));
    }

    @Override
    public CompletionStage<Membership> propose(PeerAddress address, Membership plan) {
        throw new UnsupportedOperationException("the cluster is already formed");
    }

    @Override
    public CompletionStage<Member> announce(PeerAddress address, Member member) {
        return send(address, peer -> peer.onAnnounced(member));
    }
}
