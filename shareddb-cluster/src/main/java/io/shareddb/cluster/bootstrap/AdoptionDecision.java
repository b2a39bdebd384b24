package io.shareddb.cluster.bootstrap;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.EngineProbeResult;
import io.shareddb.engine.PreviousOwner;
import io.shareddb.log.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The choice of the database with which a new cluster starts. The cluster adopts the only engine that holds data, or
 * the engine of the node named in {@code ADOPT}. A node's data is never replaced unless {@code ADOPT} names the node
 * whose data replaces it.
 *
 * @param adopted the node whose database is adopted, or empty if the cluster starts without data
 * @param problem the reason why no choice is possible, or an empty string if a choice was made
 * @param conflict whether the engines must be compared, because several hold data and {@code ADOPT} is not set
 * @param replaces the ids of the clusters to which the engines belonged; see {@link RebootstrapRules}
 */
record AdoptionDecision(Optional<NodeId> adopted, String problem, boolean conflict, List<String> replaces) {
    AdoptionDecision(Optional<NodeId> adopted, String problem, boolean conflict) {
        this(adopted, problem, conflict, List.of());
    }

    /**
     * A prospective member of the new cluster.
     *
     * @param engine the result of examining the node's engine, or null if it is not known yet
     * @param adopt the node's {@code ADOPT} setting, or an empty string if it is not set
     */
    record Candidate(Member member, @Nullable EngineProbeResult engine, String adopt) {
        boolean holdsData() {
            return engine != null && (!engine.content().hasNoData() || engine.previous() != null);
        }

        boolean rebuilds() {
            return engine != null && engine.rebuilds();
        }

        Optional<PreviousOwner> previousOwner() {
            return Optional.ofNullable(engine).map(EngineProbeResult::previous);
        }

        Optional<EngineKind> kind() {
            return Optional.ofNullable(engine).map(EngineProbeResult::kind);
        }

        /**
         * Checks that this node may accept {@code plan}. A node discards its data only in favor of the node named in
         * its {@code ADOPT} setting.
         */
        void validatePlan(Membership plan) {
            if (previousOwner()
                    .filter(owner -> plan.replaces().contains(owner.cluster()))
                    .isPresent()) {
                return; // The proposer has applied the rules for re-forming a cluster.
            }
            String adopted = Optional.ofNullable(plan.adopted())
                    .flatMap(plan::member)
                    .map(Member::name)
                    .orElse("");
            boolean kept = member.id().equals(plan.adopted());
            boolean discarded = holdsData() && !kept;
            String problem;
            if (engine == null) {
                problem = "the engine has not been examined yet";
            } else if (rebuilds() != (plan.rebuild() != null)) {
                problem = "REBUILD_FROM differs from that of the proposer";
            } else if (kept && !holdsData() && !rebuilds()) {
                problem = "the engine holds no data";
            } else if (discarded && adopted.isEmpty()) {
                problem = "the engine holds data (expected: none)";
            } else if (discarded && (previousOwner().isPresent() || !plan.adopts(adopt))) {
                problem = "the engine holds data (expected: ADOPT=" + adopted + ", which replaces that data)";
            } else {
                return;
            }
            throw new IllegalArgumentException(
                    "plan: starts with " + (adopted.isEmpty() ? "no database" : "the database of " + adopted)
                            + ", but on " + member.describe() + " " + problem);
        }
    }

    /**
     * Chooses among this node and its peers.
     *
     * @param peers all discovered peers; a peer that has already accepted a plan is ignored
     */
    static AdoptionDecision of(Candidate self, Collection<PeerReport> peers) {
        List<Candidate> candidates = new ArrayList<>(List.of(self));
        for (PeerReport peer : peers) {
            if (peer.agreed() == null) {
                candidates.add(
                        new Candidate(peer.member(), peer.found(), Objects.requireNonNullElse(peer.adopt(), "")));
            }
        }
        // Sorting makes all nodes report the same message.
        candidates.sort(Comparator.comparing(candidate -> candidate.member().name()));
        return of(candidates);
    }

    static AdoptionDecision of(List<Candidate> candidates) {
        Optional<String> incompatibility = EngineSeries.findIncompatibility(candidates);
        if (incompatibility.isPresent()) {
            return unresolved(incompatibility.get());
        }
        Set<String> adoptSettings = new LinkedHashSet<>();
        candidates.forEach(candidate -> adoptSettings.add(candidate.adopt()));
        if (adoptSettings.size() > 1) {
            return unresolved("ADOPT is not the same on all nodes: "
                    + String.join(
                            ", ",
                            candidates.stream()
                                    .map(candidate -> candidate.member().name() + " has '" + candidate.adopt() + "'")
                                    .toList()));
        }
        List<String> unexamined = candidates.stream()
                .filter(candidate -> candidate.engine() == null)
                .map(candidate -> candidate.member().describe())
                .toList();
        if (!unexamined.isEmpty()) {
            return unresolved("the engine has not been examined yet on " + String.join(", ", unexamined));
        }
        List<Candidate> withData =
                candidates.stream().filter(Candidate::holdsData).toList();
        if (candidates.stream().anyMatch(Candidate::rebuilds)) {
            return rebuild(candidates);
        }
        String name = adoptSettings.iterator().next();
        if (candidates.stream().anyMatch(candidate -> candidate.previousOwner().isPresent())) {
            return RebootstrapRules.choose(candidates, name);
        }
        if (!name.isEmpty()) {
            return adoptNamedNode(name, candidates);
        }
        if (withData.size() > 1) {
            return new AdoptionDecision(Optional.empty(), describeConflict(withData), true);
        }
        return new AdoptionDecision(
                withData.stream().map(candidate -> candidate.member().id()).findFirst(), "", false);
    }

    /** Lets the node with the lowest id lead first, because that node also initiates a replica set. */
    private static AdoptionDecision rebuild(List<Candidate> candidates) {
        for (Candidate candidate : candidates) {
            if (!candidate.rebuilds() || candidate.holdsData()) {
                return unresolved("a rebuild needs REBUILD_FROM and an empty DATA_DIR on all nodes, including "
                        + candidate.member().name());
            }
        }
        return new AdoptionDecision(
                candidates.stream()
                        .map(Candidate::member)
                        .filter(member -> member.kind() == NodeKind.FULL)
                        .map(Member::id)
                        .min(Comparator.naturalOrder()),
                "",
                false);
    }

    private static AdoptionDecision adoptNamedNode(String name, List<Candidate> candidates) {
        List<Candidate> matches = candidates.stream()
                .filter(candidate -> candidate.member().hasNameOrHost(name))
                .toList();
        if (matches.size() != 1) {
            return unresolved("ADOPT=" + name + " matches " + matches.size() + " nodes (expected: one of "
                    + String.join(
                            ", ",
                            candidates.stream()
                                    .map(candidate -> candidate.member().name())
                                    .toList()) + ", each with a unique NODE_NAME)");
        }
        if (!matches.get(0).holdsData()) {
            return unresolved(
                    "ADOPT=" + name + ", but the engine of that node holds no data (expected: the node with the data,"
                            + " or no ADOPT)");
        }
        return new AdoptionDecision(Optional.of(matches.get(0).member().id()), "", false);
    }

    static AdoptionDecision unresolved(String problem) {
        return new AdoptionDecision(Optional.empty(), problem, false);
    }

    private static String describeConflict(List<Candidate> withData) {
        Map<String, EngineProbeResult> engines = new LinkedHashMap<>();
        List<String> choices = new ArrayList<>();
        // On Flux, all nodes have the same name.
        boolean namesAreUnique = withData.stream()
                        .map(candidate -> candidate.member().name())
                        .distinct()
                        .count()
                == withData.size();
        for (Candidate candidate : withData) {
            String label = namesAreUnique
                    ? candidate.member().name()
                    : candidate.member().host();
            if (candidate.engine() != null) {
                engines.put(label, candidate.engine());
            }
            choices.add("ADOPT=" + label);
        }
        return withData.size() + " engines hold data: " + ContentComparison.describe(engines) + ". Set "
                + String.join(" or ", choices)
                + " on all nodes: the data on the other nodes is then DELETED and replaced by a copy."
                + " Alternatively, empty all engines but one";
    }
}
