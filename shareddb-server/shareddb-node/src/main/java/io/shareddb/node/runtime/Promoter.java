package io.shareddb.node.runtime;

import io.shareddb.api.admin.backup.archive.RecoveryCheck;
import io.shareddb.api.admin.cluster.PromotionService;
import io.shareddb.api.admin.remote.Futures;
import io.shareddb.api.peer.HttpPeerClient;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.RecoveryPlan;
import io.shareddb.cluster.member.StateException;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.PeerException;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.recovery.Recovery;
import io.shareddb.cluster.recovery.RecoveryException;
import io.shareddb.cluster.recovery.ReplicaPromotion;
import io.shareddb.cluster.recovery.ReplicaPromotion.Candidate;
import io.shareddb.cluster.recovery.Survivor;
import io.shareddb.cluster.repair.RestartRequiredException;
import io.shareddb.engine.ReplicaSetProcess;
import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.log.io.Failures;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.member.ClusterMember;
import io.shareddb.node.member.CurrentMember;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's part of a {@link ReplicaPromotion}. The node stops, applies the plan to its files, and starts again.
 * A plan is not stored before that, so a node that crashes does not act on an outdated decision later. Thread-safe.
 */
final class Promoter implements PromotionService {
    private static final Logger log = LoggerFactory.getLogger(Promoter.class);

    /** The first TLS handshake of a JVM can time out on a busy machine. */
    private static final int STARTUP_PROBES = 3;

    private final LocalNode local;
    private final StateStore store;
    private final CurrentMember member;
    private final HttpPeerClient peers;
    private final RecoveryCheck archive;
    private final Consumer<RestartRequiredException> restart;
    private final Optional<RecoveryPlan> completed;
    private final AtomicReference<@Nullable RecoveryPlan> pending = new AtomicReference<>();

    /** The answer of a member: its report, or else the failure of the request. */
    private record Probe(
            Member member,
            @Nullable PeerReport report,
            @Nullable Throwable failure) {
        /** Returns whether the address answered without a report, as a node with another secret or a balancer does. */
        boolean isInconclusive() {
            return failure != null
                    && !(Failures.unwrap(failure) instanceof PeerException peer
                            && peer.reason() == PeerException.Reason.UNREACHABLE);
        }
    }

    Promoter(
            LocalNode local,
            StateStore store,
            CurrentMember member,
            HttpPeerClient peers,
            RecoveryCheck archive,
            Consumer<RestartRequiredException> restart) {
        this.local = local;
        this.store = store;
        this.member = member;
        this.peers = peers;
        this.archive = archive;
        this.restart = restart;
        this.completed = RecoveryPlan.read(store)
                .filter(plan -> plan.fork() != null && plan.successor().equals(clusterId()));
    }

    private String clusterId() {
        return local.formedCluster().map(Membership::clusterId).orElse("");
    }

    @Override
    public Optional<RecoveryPlan> completed() {
        return completed;
    }

    @Override
    public ReplicaPromotion plan() {
        ClusterMember joined = member.get().orElseThrow(() -> new OperationException(member.notJoinedMessage()));
        if (joined.role().view().leader().isEmpty()) {
            ReplicaPromotion.findObstacle(joined.status(), hasReplicaSet()).ifPresent(obstacle -> {
                throw new OperationException("this node cannot be promoted, because " + obstacle);
            });
        }
        List<Candidate> candidates = new ArrayList<>(List.of(Futures.await(joined.candidate())));
        Map<String, String> unavailable = new HashMap<>();
        for (Probe probe : probe(joined.members())) {
            Member peer = probe.member();
            Optional<String> obstacle = findObstacle(probe);
            if (obstacle.isEmpty()) {
                try {
                    candidates.add(peers.candidate(peer.clusterAddress())
                            .toCompletableFuture()
                            .join());
                } catch (CompletionException e) {
                    if (Failures.unwrap(e) instanceof OperationException refusal) {
                        throw refusal;
                    }
                    unavailable.put(
                            peer.name(), String.valueOf(Failures.unwrap(e).getMessage()));
                }
            } else if (peer.kind() == NodeKind.REPLICA || probe.isInconclusive()) {
                unavailable.put(peer.name(), obstacle.get());
            }
        }
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        ReplicaPromotion promotion = ReplicaPromotion.of(
                candidates, unavailable, clusterId(), UUID.randomUUID().toString(), now);
        if (!promotion.plan().voters().contains(local.id())) {
            throw new OperationException("this node is behind the other replicas: wait, or run the command on one of "
                    + promotion.promoted());
        }
        return promotion;
    }

    @Override
    public Optional<String> checkArchive(RecoveryPlan plan) {
        return archive.findObstacle(plan.former(), Objects.requireNonNull(plan.fork()), store);
    }

    /** Returns why a member cannot take part. Throws if its answer forbids the whole promotion. */
    private Optional<String> findObstacle(Probe probe) {
        String name = probe.member().name();
        PeerReport report = probe.report();
        if (report == null) {
            Throwable cause = Failures.unwrap(Objects.requireNonNull(probe.failure()));
            String state =
                    probe.isInconclusive() ? "it sends no report, although it may be running" : "it is unreachable";
            return Optional.of(state + " (" + cause.getMessage() + ")");
        }
        Membership cluster = report.agreed();
        if (cluster != null && cluster.replaces().contains(clusterId())) {
            throw new OperationException(name + " reports that the cluster has already been recovered");
        }
        if (cluster == null || !report.member().id().equals(probe.member().id())) {
            return Optional.of("another node has its address");
        }
        if (report.member().kind().votes() || report.status().leader() != null) {
            throw new OperationException(name + " is a voter or reaches one" + ReplicaPromotion.VOTER_ADVICE);
        }
        return ReplicaPromotion.findObstacle(report.status(), hasReplicaSet());
    }

    private boolean hasReplicaSet() {
        return member.get()
                .flatMap(ClusterMember::engine)
                .filter(ReplicaSetProcess.class::isInstance)
                .isPresent();
    }

    /** Asks the given members, except this node, in parallel. Blocks for a few seconds at most. */
    private List<Probe> probe(List<Member> members) {
        List<CompletableFuture<Probe>> probes = members.stream()
                .filter(peer -> !peer.id().equals(local.id()))
                .map(peer -> peers.fetchReport(peer.clusterAddress())
                        .handle((report, failure) -> new Probe(peer, report, failure))
                        .toCompletableFuture())
                .toList();
        return probes.stream().map(CompletableFuture::join).toList();
    }

    @Override
    public CompletionStage<RecoveryPlan> start(RecoveryPlan plan) {
        return member.call(joined -> {
            if (!plan.chosen().equals(local.id())) {
                return peers.promote(joined.member(plan.chosen()).orElseThrow().clusterAddress(), plan);
            }
            return joined.candidate().thenApply(stillLeaderless -> {
                if (!plan.former().equals(clusterId()) || !restartWith(plan)) {
                    throw new OperationException("another promotion has already started");
                }
                return plan;
            });
        });
    }

    /** Follows a peer that has applied a plan which includes this node. Does not block. */
    void onPeerReport(PeerReport report) {
        if (report.promotes(clusterId(), local.id())) {
            var _ = restartWith(Objects.requireNonNull(report.promotion()));
        }
    }

    private boolean restartWith(RecoveryPlan plan) {
        boolean first = pending.compareAndSet(null, plan);
        if (first) {
            restart.accept(new RestartRequiredException("the replicas " + plan.voters() + " are being promoted"));
        }
        return first;
    }

    /** Applies a pending plan. The node must have closed its log, and must still hold the lock of its directory. */
    void applyPending(NodeLayout layout, EngineProvider provider) {
        RecoveryPlan plan = pending.get();
        if (plan == null) {
            return;
        }
        try (Survivor replica = Survivor.open(
                layout.directory().toString(), store, layout.log(), layout.history(), provider.families())) {
            Recovery recovery = Recovery.ofReplica(replica, plan);
            recovery.apply();
            log.info("{} was promoted: {}", local.id(), recovery.plan());
        } catch (RecoveryException e) {
            log.error("{} was not promoted: {}", local.id(), e.getMessage());
            if (!plan.chosen().equals(local.id())) {
                local.markRemoved("was left behind: " + e.getMessage());
            }
        } catch (IOException | StateException e) {
            log.error("{} cannot complete its promotion", local.id(), e);
        }
    }

    /**
     * Asks the replicas whether they have replaced this node's cluster, and then marks this node as removed. The voters
     * of a lost region return together, so they must ask before they can elect a leader. Blocks for a few seconds.
     */
    void checkNotReplaced() {
        List<Member> replicas = MemberDirectory.load(store).orElse(List.of()).stream()
                .filter(peer -> peer.kind() == NodeKind.REPLICA)
                .toList();
        for (int attempt = 0; attempt < STARTUP_PROBES && local.removalReason().isEmpty(); attempt++) {
            List<Probe> probes = probe(replicas);
            probes.stream()
                    .flatMap(probe -> Stream.ofNullable(probe.report()))
                    .filter(report -> report.leavesBehind(clusterId(), local.id()))
                    .forEach(report -> local.markRemoved(report.describeLeftBehind()));
            replicas = probes.stream()
                    .filter(probe -> probe.report() == null)
                    .map(Probe::member)
                    .toList();
        }
    }
}
