package io.shareddb.cluster.bootstrap;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.FoundEngine;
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
 * @param conflict whether several engines hold data and none is named, so that they should be compared
 * @param replaces the ids of the clusters to which the engines belonged; see {@link Reformation}
 */
record AdoptionChoice(Optional<NodeId> adopted, String problem, boolean conflict, List<String> replaces) {
    AdoptionChoice(Optional<NodeId> adopted, String problem, boolean conflict) {
        this(adopted, problem, conflict, List.of());
    }

    /**
     * A prospective member of the new cluster.
     *
     * @param engine the result of examining the node's engine, or null if it is not known yet
     * @param adopt the node's {@code ADOPT} setting, or an empty string if it is not set
     */
    record Candidate(Member member, @Nullable FoundEngine engine, String adopt) {
        boolean holdsData() {
            return engine != null && (!engine.content().nothing() || engine.previous() != null);
        }

        Optional<PreviousOwner> previous() {
            return Optional.ofNullable(engine).map(FoundEngine::previous);
        }

        Optional<EngineKind> kind() {
            return Optional.ofNullable(engine).map(FoundEngine::kind);
        }

        /**
         * Checks that this node may accept {@code plan}. A node discards its data only in favor of the node named in
         * its {@code ADOPT} setting.
         */
        void check(Membership plan) {
            if (previous()
                    .filter(owner -> plan.replaces().contains(owner.cluster()))
                    .isPresent()) {
                return; // The proposer has applied the rules for re-forming a cluster.
            }
            String adopted = Optional.ofNullable(plan.adopted())
                    .flatMap(plan::member)
                    .map(Member::name)
                    .orElse("");
            boolean kept = member.id().equals(plan.adopted());
            boolean givenUp = holdsData() && !kept;
            String problem;
            if (engine == null) {
                problem = "the engine has not been examined yet";
            } else if (kept && !holdsData()) {
                problem = "the engine holds no data";
            } else if (givenUp && adopted.isEmpty()) {
                problem = "the engine holds data (expected: none)";
            } else if (givenUp && (previous().isPresent() || !plan.adopts(adopt))) {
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
    static AdoptionChoice of(Candidate own, Collection<PeerReport> peers) {
        List<Candidate> candidates = new ArrayList<>(List.of(own));
        for (PeerReport peer : peers) {
            if (peer.agreed() == null) {
                candidates.add(
                        new Candidate(peer.member(), peer.found(), Objects.requireNonNullElse(peer.adopt(), "")));
            }
        }
        // Sorting makes all nodes report the same message.
        candidates.sort(Comparator.comparing(each -> each.member().name()));
        return of(candidates);
    }

    static AdoptionChoice of(List<Candidate> candidates) {
        Optional<String> mixed = EngineSeries.problem(candidates);
        if (mixed.isPresent()) {
            return undecided(mixed.get());
        }
        Set<String> names = new LinkedHashSet<>();
        candidates.forEach(candidate -> names.add(candidate.adopt()));
        if (names.size() > 1) {
            return undecided("ADOPT is not the same on all nodes: "
                    + String.join(
                            ", ",
                            candidates.stream()
                                    .map(each -> each.member().name() + " has '" + each.adopt() + "'")
                                    .toList()));
        }
        List<String> unknown = candidates.stream()
                .filter(each -> each.engine() == null)
                .map(each -> each.member().describe())
                .toList();
        if (!unknown.isEmpty()) {
            return undecided("the engine has not been examined yet on " + String.join(", ", unknown));
        }
        List<Candidate> full = candidates.stream().filter(Candidate::holdsData).toList();
        String name = names.iterator().next();
        if (candidates.stream().anyMatch(each -> each.previous().isPresent())) {
            return Reformation.choose(candidates, name);
        }
        if (!name.isEmpty()) {
            return named(name, candidates);
        }
        if (full.size() > 1) {
            return new AdoptionChoice(Optional.empty(), conflict(full), true);
        }
        return new AdoptionChoice(full.stream().map(each -> each.member().id()).findFirst(), "", false);
    }

    private static AdoptionChoice named(String name, List<Candidate> candidates) {
        List<Candidate> found =
                candidates.stream().filter(each -> each.member().isCalled(name)).toList();
        if (found.size() != 1) {
            return undecided("ADOPT=" + name + " matches " + found.size() + " nodes (expected: one of "
                    + String.join(
                            ", ",
                            candidates.stream()
                                    .map(each -> each.member().name())
                                    .toList()) + ", each with a unique NODE_NAME)");
        }
        if (!found.get(0).holdsData()) {
            return undecided(
                    "ADOPT=" + name + ", but the engine of that node holds no data (expected: the node with the data,"
                            + " or no ADOPT)");
        }
        return new AdoptionChoice(Optional.of(found.get(0).member().id()), "", false);
    }

    static AdoptionChoice undecided(String problem) {
        return new AdoptionChoice(Optional.empty(), problem, false);
    }

    private static String conflict(List<Candidate> full) {
        Map<String, FoundEngine> engines = new LinkedHashMap<>();
        List<String> names = new ArrayList<>();
        // On Flux, all nodes have the same name.
        boolean unique =
                full.stream().map(each -> each.member().name()).distinct().count() == full.size();
        for (Candidate each : full) {
            String label = unique ? each.member().name() : each.member().host();
            if (each.engine() != null) {
                engines.put(label, each.engine());
            }
            names.add("ADOPT=" + label);
        }
        return full.size() + " engines hold data: " + ContentComparison.describe(engines) + ". Set "
                + String.join(" or ", names)
                + " on all nodes: the data on the other nodes is then DELETED and replaced by a copy."
                + " Alternatively, empty all engines but one";
    }
}
