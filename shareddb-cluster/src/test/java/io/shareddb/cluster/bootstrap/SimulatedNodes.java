package io.shareddb.cluster.bootstrap;

import io.shareddb.cluster.bootstrap.Bootstrap.BootstrapConfig;
import io.shareddb.cluster.bootstrap.Bootstrap.BootstrapEngine;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.MemoryStateStore;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationClient;
import io.shareddb.cluster.peer.OperationClient.JoinRequest;
import io.shareddb.cluster.peer.OperationClient.JoinResult;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.OperationService.DrainRequest;
import io.shareddb.cluster.peer.OperationService.RemoveRequest;
import io.shareddb.cluster.peer.OperationService.TransferRequest;
import io.shareddb.cluster.peer.OperationService.TransferResult;
import io.shareddb.cluster.peer.PeerClient;
import io.shareddb.cluster.peer.PeerException;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.engine.ContentDigest;
import io.shareddb.engine.EngineContent;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.EngineProbeResult;
import io.shareddb.engine.PreviousOwner;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Simulates the nodes of one test on a single thread. A crash loses all state except the disk. */
final class SimulatedNodes {
    /** Simulates a crash of the process at the point where it is thrown. */
    static final class Crash extends RuntimeException {}

    /** One node. Its disk survives a crash; all other state is recreated at each start. */
    final class Node {
        final int number;
        final MemoryStateStore disk = new MemoryStateStore();
        String clusterName = "shop";
        int clusterSize;
        String secret = "secret";
        NodeKind kind = NodeKind.FULL;
        Optional<EngineContent> content = Optional.of(EngineContent.EMPTY);
        EngineKind engineKind = EngineKind.of("MariaDB", "11.4.5");
        ContentDigest digest = new ContentDigest(Map.of(), 0, 0, true);
        boolean comparisonStarted;
        String adopt = "";

        @Nullable
        PreviousOwner previousOwner;

        @Nullable
        LocalNode local;

        @Nullable
        Bootstrap bootstrap;

        Optional<BootstrapStatus> lastStatus = Optional.empty();

        Node(int number, int clusterSize) {
            this.number = number;
            this.clusterSize = clusterSize;
        }

        PeerAddress address() {
            return new PeerAddress("127.0.0.1", 7000 + number);
        }

        boolean isRunning() {
            return bootstrap != null;
        }

        void start() {
            try {
                LocalNode opened = LocalNode.open(disk, "node" + number);
                local = opened;
                Set<PeerAddress> addresses = new LinkedHashSet<>();
                nodes.forEach(node -> addresses.add(node.address()));
                bootstrap = new Bootstrap(
                        opened,
                        member(),
                        new BootstrapConfig(clusterName, clusterSize, Duration.ofMillis(1), adopt),
                        () -> addresses,
                        new FakePeerClient(this),
                        () -> "cluster-" + ++lastClusterId,
                        engine,
                        new FakeOperationClient(),
                        disk,
                        start -> logStartIndexes.add(start.position().index()));
            } catch (Crash e) {
                crash();
            }
        }

        /** An engine whose digest is available as soon as a comparison is requested. */
        final BootstrapEngine engine = new BootstrapEngine() {
            @Override
            public Optional<EngineProbeResult> probeResult() {
                return content.map(data -> new EngineProbeResult(
                        engineKind, data, comparisonStarted ? digest : null, previousOwner, false));
            }

            @Override
            public void startComparison() {
                comparisonStarted = true;
            }
        };

        Member member() {
            return new Member(
                    localNode().id(), "node" + number, "127.0.0.1", 3300 + number, 7000 + number, 8000 + number, kind);
        }

        LocalNode localNode() {
            LocalNode opened = local;
            if (opened == null) {
                throw new IllegalStateException("node" + number + " is not running");
            }
            return opened;
        }

        void crash() {
            local = null;
            bootstrap = null;
        }

        /** Polls the peers once. A node that crashes during the poll stays down. */
        void poll() {
            Bootstrap current = bootstrap;
            if (current == null) {
                return;
            }
            try {
                lastStatus = Optional.of(current.poll());
            } catch (Crash e) {
                crash();
            }
        }

        Optional<Membership> formed() {
            LocalNode opened = local;
            return opened == null ? Optional.empty() : opened.formedCluster();
        }

        String reason() {
            return lastStatus
                    .map(status -> status instanceof BootstrapStatus.Waiting waiting
                            ? waiting.reason()
                            : status instanceof BootstrapStatus.Refused refused ? refused.reason() : "formed")
                    .orElse("");
        }
    }

    /** Calls the target node directly. If that node crashes during the call, the response is lost. */
    private final class FakePeerClient implements PeerClient {
        private final Node from;

        FakePeerClient(Node from) {
            this.from = from;
        }

        private Optional<Node> runningNodeAt(PeerAddress address) {
            return nodes.stream()
                    .filter(node -> node.address().equals(address) && node.isRunning())
                    .findFirst();
        }

        @Override
        public CompletionStage<PeerReport> fetchReport(PeerAddress address) {
            Optional<Node> node = runningNodeAt(address);
            if (node.isEmpty()) {
                return unreachable(address);
            }
            Node peer = node.get();
            if (!peer.secret.equals(from.secret)) {
                return CompletableFuture.failedFuture(new PeerException(
                        PeerException.Reason.REFUSED, address + " answered 401: other CLUSTER_SECRET"));
            }
            LocalNode local = peer.localNode();
            NodeStatus status =
                    new NodeStatus(NodeState.STARTING, "", 0, null, false, false, 0, 0, 0, 1, null, null, null);
            return CompletableFuture.completedFuture(new PeerReport(
                    peer.clusterName,
                    peer.clusterSize,
                    peer.member(),
                    local.acceptedPlan().orElse(null),
                    local.formedCluster().isPresent(),
                    peer.engine.probeResult().orElse(null),
                    peer.adopt,
                    status,
                    null,
                    List.of(),
                    null,
                    null,
                    null,
                    null));
        }

        @Override
        public CompletionStage<Member> announce(PeerAddress address, Member self) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Membership> propose(PeerAddress address, Membership plan) {
            Optional<Node> node = runningNodeAt(address);
            Bootstrap bootstrap = node.isEmpty() ? null : node.get().bootstrap;
            if (node.isEmpty() || bootstrap == null) {
                return unreachable(address);
            }
            try {
                return CompletableFuture.completedFuture(bootstrap.acceptPlan(plan));
            } catch (Crash e) {
                node.get().crash();
                return unreachable(address);
            }
        }

        private <T> CompletionStage<T> unreachable(PeerAddress address) {
            return CompletableFuture.failedFuture(
                    new PeerException(PeerException.Reason.UNREACHABLE, address + ": connection refused"));
        }
    }

    /** Lets any member admit any node. */
    private final class FakeOperationClient implements OperationClient {
        @Override
        public CompletionStage<JoinResult> join(PeerAddress address, JoinRequest request) {
            Optional<Membership> membership = nodes.stream()
                    .filter(node -> node.isRunning() && node.address().equals(address))
                    .findFirst()
                    .flatMap(Node::formed);
            if (membership.isEmpty() || !admitsNodes) {
                return CompletableFuture.failedFuture(new OperationException("there is no leader now"));
            }
            joined.add(request.member().id());
            List<Member> members = new ArrayList<>(membership.get().members());
            members.add(request.member());
            return CompletableFuture.completedFuture(new JoinResult(membership.get(), members, start));
        }

        @Override
        public CompletionStage<TransferResult> transfer(PeerAddress leader, TransferRequest request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<DrainRequest> drain(PeerAddress address, DrainRequest request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<RemoveRequest> remove(PeerAddress leader, RemoveRequest request) {
            throw new UnsupportedOperationException();
        }
    }

    final List<Node> nodes = new ArrayList<>();
    final Set<NodeId> joined = new LinkedHashSet<>();
    final List<Long> logStartIndexes = new ArrayList<>();
    boolean admitsNodes = true;

    JoinResult.@Nullable Start start;

    private int lastClusterId;

    SimulatedNodes(int count, int clusterSize) {
        for (int number = 1; number <= count; number++) {
            nodes.add(new Node(number, clusterSize));
        }
    }

    /** Lets every running node poll its peers, {@code rounds} times. */
    void pollAll(int rounds) {
        for (int round = 0; round < rounds; round++) {
            nodes.forEach(Node::poll);
        }
    }
}
