package io.shareddb.cluster.bootstrap;

import io.shareddb.cluster.discovery.Discovery;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.peer.Failures;
import io.shareddb.cluster.peer.OperationClient;
import io.shareddb.cluster.peer.PeerClient;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.engine.FoundEngine;
import io.shareddb.engine.PreviousOwner;
import io.shareddb.log.NodeId;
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
 * cluster requests admission instead; see {@link Joining}.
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
 * <p>{@link #look} and {@link #form} must be called from a single thread; {@link #agree} is thread-safe.
 */
public final class Formation {
    private static final Logger log = LoggerFactory.getLogger(Formation.class);
    private static final Duration REMIND = Duration.ofSeconds(10);

    private final LocalNode local;
    private final Member own;
    private final FormationConfig config;
    private final PeerClient client;
    private final Supplier<String> newClusterId;
    private final OwnEngine engine;
    private final Joining joining;
    private final PeerScan around;

    /**
     * Creates the bootstrap procedure without contacting any peer.
     *
     * @param own this node, with its advertised addresses
     * @param newClusterId generates a random cluster id
     * @param engine this node's engine
     * @param operations the client for join requests to an existing cluster
     * @param store persists the addresses of the members
     * @param beginning sets the start of the Raft log when this node joins an existing cluster
     */
    public Formation(
            LocalNode local,
            Member own,
            FormationConfig config,
            Discovery discovery,
            PeerClient client,
            Supplier<String> newClusterId,
            OwnEngine engine,
            OperationClient operations,
            StateStore store,
            LogBeginning beginning) {
        this.local = local;
        this.own = own;
        this.config = config;
        this.client = client;
        this.newClusterId = newClusterId;
        this.engine = engine;
        this.around = new PeerScan(local, own, config.clusterName(), discovery, client, store);
        this.joining = new Joining(local, own, config.clusterName(), operations, store, beginning);
    }

    /**
     * Polls the peers until this node is a member. Returns immediately if it already is one.
     *
     * @param waits receives the reason for waiting after each poll
     * @throws FormationException if this node cannot become a member without manual intervention
     */
    public Membership form(Consumer<String> waits) throws InterruptedException {
        CountDownLatch never = new CountDownLatch(1);
        String said = "";
        long saidNanos = 0;
        while (true) {
            FormationStep step = look();
            if (step instanceof FormationStep.Formed formed) {
                return formed.membership();
            }
            if (step instanceof FormationStep.Refused refused) {
                throw new FormationException(refused.reason());
            }
            String reason = ((FormationStep.Waiting) step).reason();
            waits.accept(reason);
            if (!reason.equals(said) || System.nanoTime() - saidNanos > REMIND.toNanos()) {
                log.info("{} is not in a cluster yet: {}", own.id(), reason);
                said = reason;
                saidNanos = System.nanoTime();
            }
            never.await(config.period().toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Handles a peer's proposal.
     *
     * @return the plan that this node has accepted: {@code plan}, or an earlier one that still binds it
     * @throws IllegalArgumentException if the plan does not include this node or contradicts its configuration
     */
    public Membership agree(Membership plan) {
        if (!plan.clusterName().equals(config.clusterName())) {
            throw new IllegalArgumentException("plan: cluster '" + plan.clusterName() + "' (expected: '"
                    + config.clusterName() + "', CLUSTER_NAME of " + own.describe() + ")");
        }
        if (local.agreed().isEmpty() && plan.members().size() != config.clusterSize()) {
            throw new IllegalArgumentException("plan: " + plan.members().size() + " members (expected: "
                    + config.clusterSize() + ", CLUSTER_SIZE of " + own.describe() + ")");
        }
        if (local.agreed().isEmpty()) {
            candidate().check(plan);
        }
        Membership agreed = local.agree(plan);
        if (agreed.equals(plan)) {
            log.info("{} agreed to form {}", own.id(), plan.describe());
        }
        return agreed;
    }

    /** Queries all discovered peers once and performs the next step. Blocks until the slowest peer has responded. */
    public FormationStep look() {
        Optional<Membership> formed = local.formed();
        if (formed.isPresent()) {
            return new FormationStep.Formed(formed.get());
        }
        Map<NodeId, PeerReport> peers = around.reports();
        Optional<Membership> agreed = local.agreed();
        if (agreed.isPresent() && local.returning()) {
            return comeBack(agreed.get(), peers);
        }
        return agreed.isPresent() ? complete(agreed.get(), peers) : begin(peers);
    }

    /** Performs the next step for a node that has not accepted a plan. Proposes one if it is this node's turn. */
    private FormationStep begin(Map<NodeId, PeerReport> peers) {
        List<PeerReport> without = new ArrayList<>();
        for (PeerReport peer : peers.values()) {
            if (peer.agreed() != null
                    && peer.formed()
                    && peer.agreed().member(own.id()).isEmpty()) {
                without.add(peer);
            }
        }
        if (!without.isEmpty()) {
            return join(without);
        }
        if (!own.kind().votes()) {
            return new FormationStep.Waiting(
                    "waiting for a cluster to join, because a replica cannot form one" + around.problemText());
        }
        for (PeerReport peer : peers.values()) {
            Membership plan = peer.agreed();
            if (plan == null && votes(peer) && peer.clusterSize() != config.clusterSize()) {
                return new FormationStep.Refused(peer.member().describe() + " has CLUSTER_SIZE=" + peer.clusterSize()
                        + ", but this node has " + config.clusterSize() + " (expected: the same on all nodes)");
            }
        }
        for (PeerReport peer : peers.values()) {
            Membership plan = peer.agreed();
            // The proposer may be down, so take the plan from any member.
            if (plan != null && plan.member(own.id()).isPresent()) {
                try {
                    return complete(agree(plan), peers);
                } catch (IllegalArgumentException e) {
                    return new FormationStep.Refused(peer.member().describe()
                            + " is forming a cluster that includes this node, but " + e.getMessage());
                }
            }
        }
        List<Member> fresh = new ArrayList<>();
        fresh.add(own);
        for (PeerReport peer : peers.values()) {
            if (peer.agreed() == null && votes(peer)) {
                fresh.add(peer.member());
            }
        }
        if (fresh.size() > config.clusterSize()) {
            return new FormationStep.Waiting("more new nodes than CLUSTER_SIZE=" + config.clusterSize() + ": "
                    + describe(fresh) + " (set CLUSTER_SIZE=" + fresh.size()
                    + " on all nodes, or stop extra nodes that hold no data)");
        }
        if (fresh.size() == config.clusterSize()
                && fresh.stream().allMatch(member -> member.kind() == NodeKind.WITNESS)) {
            return new FormationStep.Waiting(
                    "waiting for a node with an engine: " + describe(fresh) + " are witnesses");
        }
        AdoptionChoice choice = AdoptionChoice.of(
                candidate(), peers.values().stream().filter(Formation::votes).toList());
        if (choice.conflict()) {
            engine.compare();
        }
        if (fresh.size() == config.clusterSize() && !choice.problem().isEmpty()) {
            return new FormationStep.Waiting(choice.problem());
        }
        boolean lowest = fresh.stream().allMatch(member -> own.id().compareTo(member.id()) <= 0);
        if (fresh.size() < config.clusterSize() || !lowest) {
            return new FormationStep.Waiting(waitingFor(peers, fresh));
        }
        Membership plan = local.agree(new Membership(
                newClusterId.get(),
                config.clusterName(),
                fresh,
                choice.adopted().orElse(null),
                choice.replaces()));
        log.info("{} proposes to form {}", own.id(), plan.describe());
        if (!choice.replaces().isEmpty()) {
            log.warn("the cluster forms again from its engines, because its Raft log is lost."
                    + " If the engines crashed too, the commits of their last second may be missing");
        }
        return complete(plan, peers);
    }

    /** Rejoins the cluster after this node has lost its Raft log. Waits for as long as that cluster cannot admit it. */
    private FormationStep comeBack(Membership cluster, Map<NodeId, PeerReport> peers) {
        List<Member> members = new ArrayList<>();
        for (PeerReport peer : peers.values()) {
            Membership theirs = peer.agreed();
            if (theirs != null && peer.formed() && theirs.continues(cluster.clusterId())) {
                members.add(peer.member());
            }
        }
        String why = local.former()
                .map(former -> " (formerly " + former.id() + ": " + former.reason() + ")")
                .orElse("");
        return members.isEmpty()
                ? new FormationStep.Waiting("waiting for a member of " + cluster.clusterName()
                        + ", to rejoin as a new node" + why + around.problemText())
                : joining.join(members, false); // The engine still holds its data.
    }

    /**
     * Joins an existing cluster. Joining replaces the engine's data, so the engine must be empty or have a previous
     * owner.
     */
    private FormationStep join(List<PeerReport> peers) {
        List<Member> members = peers.stream().map(PeerReport::member).toList();
        Optional<FoundEngine> held = engine.found();
        if (held.isEmpty()) {
            return new FormationStep.Waiting(
                    "waiting for the examination of its engine, before it joins " + describe(members));
        }
        PreviousOwner previous = held.get().previous();
        if (previous != null) {
            return rejoin(previous, peers);
        }
        return held.get().content().nothing()
                ? joining.join(members, true)
                : new FormationStep.Refused("the cluster of " + describe(members) + " formed without this node, "
                        + own.describe() + ", whose engine holds data that would be lost if it joined"
                        + " (start it with an empty engine)");
    }

    /**
     * Joins in place of the engine's previous owner, using only peers whose cluster is allowed to take over the engine.
     */
    private FormationStep rejoin(PreviousOwner previous, List<PeerReport> peers) {
        List<Member> members = new ArrayList<>();
        String problem = "";
        for (PeerReport peer : peers) {
            Optional<String> refusal =
                    Reformation.joinProblem(own, previous, Objects.requireNonNull(peer.agreed()), config.adopt());
            if (refusal.isEmpty()) {
                members.add(peer.member());
            }
            problem = refusal.orElse(problem);
        }
        return members.isEmpty() ? new FormationStep.Waiting(problem) : joining.join(members, false);
    }

    private static boolean votes(PeerReport peer) {
        return peer.member().kind().votes();
    }

    private AdoptionChoice.Candidate candidate() {
        return new AdoptionChoice.Candidate(own, engine.found().orElse(null), config.adopt());
    }

    /** Completes an accepted plan. The cluster is formed as soon as all other members have accepted it too. */
    private FormationStep complete(Membership plan, Map<NodeId, PeerReport> peers) {
        List<String> missing = new ArrayList<>();
        boolean formedElsewhere = false;
        for (Member member : plan.members()) {
            if (member.id().equals(own.id())) {
                continue;
            }
            PeerReport peer = peers.get(member.id());
            Membership theirs = peer == null ? null : peer.agreed();
            if (peer != null && theirs == null) {
                theirs = propose(peer.member(), plan);
            }
            if (theirs == null) {
                missing.add(member.describe());
            } else if (!theirs.clusterId().equals(plan.clusterId())) {
                return new FormationStep.Waiting(member.describe() + " agreed to form " + theirs.describe()
                        + ", but this node agreed to form " + plan.describe()
                        + " (empty DATA_DIR on all nodes that have no data and start them again)");
            } else {
                formedElsewhere |= peer != null && peer.formed();
            }
        }
        if (!missing.isEmpty() && !formedElsewhere) {
            return new FormationStep.Waiting(
                    "waiting for the agreement of " + String.join(", ", missing) + around.problemText());
        }
        local.markFormed(plan);
        log.info("{} is a member of {}", own.id(), plan.describe());
        return new FormationStep.Formed(plan);
    }

    /**
     * Proposes the plan to a member and waits for the response.
     *
     * @return the plan that the peer has accepted, or null if the request failed
     */
    private @Nullable Membership propose(Member member, Membership plan) {
        try {
            return client.propose(member.api(), plan).toCompletableFuture().join();
        } catch (CompletionException e) {
            around.note(member.api(), Failures.cause(e));
            return null;
        }
    }

    private String waitingFor(Map<NodeId, PeerReport> peers, List<Member> fresh) {
        for (PeerReport peer : peers.values()) {
            Membership plan = peer.agreed();
            if (plan != null) {
                return "waiting for the proposal of " + plan.describe() + around.problemText();
            }
        }
        return fresh.size() < config.clusterSize()
                ? fresh.size() + " of " + config.clusterSize() + " nodes reachable: " + describe(fresh)
                        + around.problemText()
                : "waiting for a proposal from the node with the lowest id among " + describe(fresh);
    }

    private static String describe(List<Member> members) {
        return String.join(", ", members.stream().map(Member::describe).toList());
    }
}
