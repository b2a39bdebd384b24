package io.shareddb.cluster.bootstrap;

import io.shareddb.cluster.discovery.Discovery;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.peer.OperationClient;
import io.shareddb.cluster.peer.PeerClient;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.role.reconcile.PersistentRoleState;
import io.shareddb.engine.EngineProbeResult;
import io.shareddb.engine.PreviousOwner;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forms exactly one cluster from new nodes, even if any of them crashes and restarts. A new node that finds an existing
 * cluster requests admission instead; see {@link ClusterJoiner}.
 *
 * <ol>
 *   <li>Each node persists its id before it contacts a peer.
 *   <li>When the configured number of new nodes can reach each other, the node with the lowest id persists a plan
 *       (cluster id and members). It thereby accepts the plan, and then proposes it to its peers.
 *   <li>A node accepts only one plan, ever, and persists it before it responds.
 *   <li>The cluster is formed when <em>all</em> members have accepted the plan. Each member detects this by itself, so
 *       the last step needs no coordinator. Raft logs start only then, so no two clusters can share a node.
 * </ol>
 *
 * <p>{@link #poll} and {@link #form} must be called from a single thread; {@link #acceptPlan} is thread-safe.
 */
public final class Bootstrap {
    private static final Logger log = LoggerFactory.getLogger(Bootstrap.class);
    private static final Duration LOG_REPEAT_INTERVAL = Duration.ofSeconds(10);

    private final LocalNode localNode;
    private final Member self;
    private final BootstrapConfig config;
    private final PeerClient client;
    private final Supplier<String> newClusterId;
    private final BootstrapEngine engine;
    private final ClusterJoiner joiner;
    private final StateStore store;
    private final PeerScanner scanner;

    /**
     * Creates the bootstrap procedure without contacting any peer.
     *
     * @param self this node, with its advertised addresses
     * @param newClusterId generates a random cluster id
     * @param engine this node's engine
     * @param operations the client for join requests to an existing cluster
     * @param store persists the addresses of the members
     * @param logInitializer sets the start of the Raft log when this node joins an existing cluster
     */
    public Bootstrap(
            LocalNode localNode,
            Member self,
            BootstrapConfig config,
            Discovery discovery,
            PeerClient client,
            Supplier<String> newClusterId,
            BootstrapEngine engine,
            OperationClient operations,
            StateStore store,
            LogInitializer logInitializer) {
        this.localNode = localNode;
        this.self = self;
        this.config = config;
        this.client = client;
        this.newClusterId = newClusterId;
        this.engine = engine;
        this.store = store;
        this.scanner = new PeerScanner(localNode, self, config.clusterName(), discovery, client, store);
        this.joiner = new ClusterJoiner(localNode, self, config.clusterName(), operations, store, logInitializer);
    }

    /**
     * Polls the peers until this node is a member. Returns immediately if it already is one.
     *
     * @param waitListener receives the reason for waiting after each poll
     * @throws BootstrapException if this node cannot become a member without manual intervention
     */
    public Membership form(Consumer<String> waitListener) throws InterruptedException {
        CountDownLatch sleepLatch = new CountDownLatch(1);
        String loggedReason = "";
        long loggedAtNanos = 0;
        while (true) {
            BootstrapStatus status = poll();
            if (status instanceof BootstrapStatus.Formed formed) {
                return formed.membership();
            }
            if (status instanceof BootstrapStatus.Refused refused) {
                throw new BootstrapException(refused.reason());
            }
            String reason = ((BootstrapStatus.Waiting) status).reason();
            waitListener.accept(reason);
            if (!reason.equals(loggedReason) || System.nanoTime() - loggedAtNanos > LOG_REPEAT_INTERVAL.toNanos()) {
                log.info("{} is not in a cluster yet: {}", self.id(), reason);
                loggedReason = reason;
                loggedAtNanos = System.nanoTime();
            }
            sleepLatch.await(config.pollInterval().toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Handles a peer's proposal.
     *
     * @return the plan that this node has accepted: {@code plan}, or the one that it accepted earlier
     * @throws IllegalArgumentException if the plan does not include this node or contradicts its configuration
     */
    public Membership acceptPlan(Membership plan) {
        if (!plan.clusterName().equals(config.clusterName())) {
            throw new IllegalArgumentException("plan: cluster '" + plan.clusterName() + "' (expected: '"
                    + config.clusterName() + "', CLUSTER_NAME of " + self.describe() + ")");
        }
        if (localNode.acceptedPlan().isEmpty() && plan.members().size() != config.clusterSize()) {
            throw new IllegalArgumentException("plan: " + plan.members().size() + " members (expected: "
                    + config.clusterSize() + ", CLUSTER_SIZE of " + self.describe() + ")");
        }
        if (localNode.acceptedPlan().isEmpty()) {
            candidate().validatePlan(plan);
        }
        Membership accepted = localNode.acceptPlan(plan);
        if (accepted.equals(plan)) {
            log.info("{} agreed to form {}", self.id(), plan.describe());
        }
        return accepted;
    }

    /** Queries all discovered peers once and performs the next step. Blocks until the slowest peer has responded. */
    public BootstrapStatus poll() {
        Optional<Membership> formed = localNode.formedCluster();
        if (formed.isPresent()) {
            return new BootstrapStatus.Formed(formed.get());
        }
        Map<NodeId, PeerReport> peers = scanner.scan();
        Optional<Membership> accepted = localNode.acceptedPlan();
        if (accepted.isPresent() && localNode.isRejoining()) {
            return rejoinAfterLogLoss(accepted.get(), peers);
        }
        return accepted.isPresent() ? complete(accepted.get(), peers) : proposeOrJoin(peers);
    }

    /** Performs the next step for a node that has not accepted a plan. The node with the lowest id proposes one. */
    private BootstrapStatus proposeOrJoin(Map<NodeId, PeerReport> peers) {
        List<PeerReport> existingMembers = new ArrayList<>();
        for (PeerReport peer : peers.values()) {
            if (peer.agreed() != null
                    && peer.formed()
                    && peer.agreed().member(self.id()).isEmpty()) {
                existingMembers.add(peer);
            }
        }
        if (!existingMembers.isEmpty()) {
            return join(existingMembers);
        }
        if (!self.kind().votes()) {
            return new BootstrapStatus.Waiting(
                    "waiting for a cluster to join, because a replica cannot form one" + scanner.describeProblems());
        }
        for (PeerReport peer : peers.values()) {
            Membership plan = peer.agreed();
            if (plan == null && isVoter(peer) && peer.clusterSize() != config.clusterSize()) {
                return new BootstrapStatus.Refused(peer.member().describe() + " has CLUSTER_SIZE=" + peer.clusterSize()
                        + ", but this node has " + config.clusterSize() + " (expected: the same on all nodes)");
            }
        }
        for (PeerReport peer : peers.values()) {
            Membership plan = peer.agreed();
            // The proposer may be down, so take the plan from any member.
            if (plan != null && plan.member(self.id()).isPresent()) {
                try {
                    return complete(acceptPlan(plan), peers);
                } catch (IllegalArgumentException e) {
                    return new BootstrapStatus.Refused(peer.member().describe()
                            + " is forming a cluster that includes this node, but " + e.getMessage());
                }
            }
        }
        List<Member> newNodes = new ArrayList<>();
        newNodes.add(self);
        for (PeerReport peer : peers.values()) {
            if (peer.agreed() == null && isVoter(peer)) {
                newNodes.add(peer.member());
            }
        }
        if (newNodes.size() > config.clusterSize()) {
            return new BootstrapStatus.Waiting("more new nodes than CLUSTER_SIZE=" + config.clusterSize() + ": "
                    + describe(newNodes) + " (set CLUSTER_SIZE=" + newNodes.size()
                    + " on all nodes, or stop extra nodes that hold no data)");
        }
        if (newNodes.size() == config.clusterSize()
                && newNodes.stream().allMatch(member -> member.kind() == NodeKind.WITNESS)) {
            return new BootstrapStatus.Waiting(
                    "waiting for a node with an engine: " + describe(newNodes) + " are witnesses");
        }
        AdoptionDecision decision = AdoptionDecision.of(
                candidate(), peers.values().stream().filter(Bootstrap::isVoter).toList());
        if (decision.conflict()) {
            engine.startComparison();
        }
        if (newNodes.size() == config.clusterSize() && !decision.problem().isEmpty()) {
            return new BootstrapStatus.Waiting(decision.problem());
        }
        // Every node looks for the state, so that every node reports an unusable archive.
        Optional<RebuildPoint> rebuild =
                newNodes.size() == config.clusterSize() ? engine.rebuildPoint() : Optional.empty();
        boolean hasLowestId = newNodes.stream().allMatch(member -> self.id().compareTo(member.id()) <= 0);
        if (newNodes.size() < config.clusterSize() || !hasLowestId) {
            return new BootstrapStatus.Waiting(waitReason(peers, newNodes));
        }
        Membership plan = localNode.acceptPlan(new Membership(
                newClusterId.get(),
                config.clusterName(),
                newNodes,
                decision.adopted().orElse(null),
                decision.replaces(),
                rebuild.orElse(null)));
        log.info("{} proposes to form {}", self.id(), plan.describe());
        if (!decision.replaces().isEmpty()) {
            log.warn("the cluster forms again from its engines, because its Raft log is lost."
                    + " If the engines crashed too, the commits of their last second may be missing");
        }
        return complete(plan, peers);
    }

    /** Rejoins the cluster after this node has lost its Raft log. Keeps waiting until that cluster admits the node. */
    private BootstrapStatus rejoinAfterLogLoss(Membership cluster, Map<NodeId, PeerReport> peers) {
        List<Member> members = new ArrayList<>();
        for (PeerReport peer : peers.values()) {
            Membership peerPlan = peer.agreed();
            if (peerPlan != null && peer.formed() && peerPlan.isOrReplaces(cluster.clusterId())) {
                members.add(peer.member());
                if (!peerPlan.clusterId().equals(cluster.clusterId())) { // Its history may reuse transaction IDs.
                    new PersistentRoleState(store).startReseed("the cluster was recovered without this node");
                }
            }
        }
        String formerIdentity = localNode
                .formerIdentity()
                .map(former -> " (formerly " + former.id() + ": " + former.reason() + ")")
                .orElse("");
        return members.isEmpty()
                ? new BootstrapStatus.Waiting("waiting for a member of " + cluster.clusterName()
                        + ", to rejoin as a new node" + formerIdentity + scanner.describeProblems())
                : joiner.join(members, false); // The engine still holds its data.
    }

    /**
     * Joins an existing cluster. Joining replaces the engine's data, so the engine must be empty or have a previous
     * owner.
     */
    private BootstrapStatus join(List<PeerReport> peers) {
        List<Member> members = peers.stream().map(PeerReport::member).toList();
        Optional<EngineProbeResult> examined = engine.probeResult();
        if (examined.isEmpty()) {
            return new BootstrapStatus.Waiting(
                    "waiting for the examination of its engine, before it joins " + describe(members));
        }
        PreviousOwner previous = examined.get().previous();
        if (previous != null) {
            return replacePreviousOwner(previous, peers);
        }
        return examined.get().content().hasNoData()
                ? joiner.join(members, true)
                : new BootstrapStatus.Refused("the cluster of " + describe(members) + " formed without this node, "
                        + self.describe() + ", whose engine holds data that would be lost if it joined"
                        + " (start it with an empty engine)");
    }

    /**
     * Joins in place of the engine's previous owner, using only peers whose cluster is allowed to take over the engine.
     */
    private BootstrapStatus replacePreviousOwner(PreviousOwner previous, List<PeerReport> peers) {
        List<Member> members = new ArrayList<>();
        String problem = "";
        for (PeerReport peer : peers) {
            Optional<String> refusal = RebootstrapRules.findJoinProblem(
                    self, previous, Objects.requireNonNull(peer.agreed()), config.adopt());
            if (refusal.isEmpty()) {
                members.add(peer.member());
            }
            problem = refusal.orElse(problem);
        }
        return members.isEmpty() ? new BootstrapStatus.Waiting(problem) : joiner.join(members, false);
    }

    private static boolean isVoter(PeerReport peer) {
        return peer.member().kind().votes();
    }

    private AdoptionDecision.Candidate candidate() {
        return new AdoptionDecision.Candidate(self, engine.probeResult().orElse(null), config.adopt());
    }

    /** Completes an accepted plan. The cluster is formed as soon as all other members have accepted it too. */
    private BootstrapStatus complete(Membership plan, Map<NodeId, PeerReport> peers) {
        List<String> missing = new ArrayList<>();
        boolean formedElsewhere = false;
        for (Member member : plan.members()) {
            if (member.id().equals(self.id())) {
                continue;
            }
            PeerReport peer = peers.get(member.id());
            Membership peerPlan = peer == null ? null : peer.agreed();
            if (peer != null && peerPlan == null) {
                peerPlan = propose(peer.member(), plan);
            }
            if (peerPlan == null) {
                missing.add(member.describe());
            } else if (!peerPlan.clusterId().equals(plan.clusterId())) {
                return new BootstrapStatus.Waiting(member.describe() + " agreed to form " + peerPlan.describe()
                        + ", but this node agreed to form " + plan.describe()
                        + " (empty DATA_DIR on all nodes that have no data and start them again)");
            } else {
                formedElsewhere |= peer != null && peer.formed();
            }
        }
        if (!missing.isEmpty() && !formedElsewhere) {
            return new BootstrapStatus.Waiting(
                    "waiting for the agreement of " + String.join(", ", missing) + scanner.describeProblems());
        }
        localNode.markFormed(plan);
        log.info("{} is a member of {}", self.id(), plan.describe());
        return new BootstrapStatus.Formed(plan);
    }

    /**
     * Proposes the plan to a member and waits for the response.
     *
     * @return the plan that the peer has accepted, or null if the request failed
     */
    private @Nullable Membership propose(Member member, Membership plan) {
        try {
            return client.propose(member.clusterAddress(), plan)
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            scanner.recordProblem(member.clusterAddress(), Failures.unwrap(e));
            return null;
        }
    }

    private String waitReason(Map<NodeId, PeerReport> peers, List<Member> newNodes) {
        for (PeerReport peer : peers.values()) {
            Membership plan = peer.agreed();
            if (plan != null) {
                return "waiting for the proposal of " + plan.describe() + scanner.describeProblems();
            }
        }
        return newNodes.size() < config.clusterSize()
                ? newNodes.size() + " of " + config.clusterSize() + " nodes reachable: " + describe(newNodes)
                        + scanner.describeProblems()
                : "waiting for a proposal from the node with the lowest id among " + describe(newNodes);
    }

    private static String describe(List<Member> members) {
        return String.join(", ", members.stream().map(Member::describe).toList());
    }

    /**
     * The bootstrap settings, which must be the same on all nodes of a cluster.
     *
     * @param clusterName the name that keeps nodes of different clusters apart
     * @param clusterSize the number of new nodes that form the cluster, 1 to 9
     * @param pollInterval the interval between two polls of the peers
     * @param adopt the name of the node whose database the cluster starts with. If it is empty and exactly one node
     *     holds data, that node is chosen.
     */
    public record BootstrapConfig(String clusterName, int clusterSize, Duration pollInterval, String adopt) {
        public BootstrapConfig {
            if (clusterName.isBlank()) {
                throw new IllegalArgumentException("clusterName: '" + clusterName + "' (expected: a name)");
            }
            if (clusterSize < 1 || clusterSize > 9) {
                throw new IllegalArgumentException("clusterSize: " + clusterSize + " (expected: 1 to 9)");
            }
        }
    }

    /** The engine of a node that is not a cluster member yet. Thread-safe. */
    public interface BootstrapEngine {
        /** Returns the result of the last examination of the engine, or empty if there is none yet. */
        Optional<EngineProbeResult> probeResult();

        /**
         * Starts computing a digest of the engine's data, because another node's engine also holds data. Returns
         * immediately. Idempotent.
         */
        void startComparison();

        /** Returns the archived state with which a new cluster starts, if any. May block, and fails if it is lost. */
        default Optional<RebuildPoint> rebuildPoint() {
            return Optional.empty();
        }
    }

    /**
     * Thrown when this node cannot become a cluster member without manual intervention. The message states the problem
     * and the remedy.
     */
    public static final class BootstrapException extends RuntimeException {
        public BootstrapException(String message) {
            super(message);
        }
    }
}
