package io.shareddb.cluster.bootstrap;

import io.shareddb.cluster.bootstrap.AdoptionDecision.Candidate;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.engine.PreviousOwner;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The rules for nodes that lost their data directories while their external engines survived. Stateless.
 *
 * <p>Such a node has a new node id, so it cannot vote twice. If its cluster is running, it joins in place of the
 * engine's previous owner. Otherwise the nodes form a new cluster from the most advanced engine. They do so without
 * {@code ADOPT} only if the engine of every voter is present, for two reasons:
 *
 * <ul>
 *   <li>The old cluster cannot be running elsewhere. A leader records a voter on its own engine before it promotes that
 *       voter, so no voter can be missing from all lists.
 *   <li>No acknowledged commit is lost while the engines keep running, because a leader's engine commits before the
 *       client learns of it. An engine that crashed can roll back its last commits.
 * </ul>
 */
final class RebootstrapRules {
    private RebootstrapRules() {}

    /** An engine with a previous owner, and the node that has it now. */
    private record Orphan(Member member, PreviousOwner previous) {
        String describe() {
            String position = previous.progress().text();
            String state = !previous.complete()
                    ? "interrupted reseed"
                    : position.isEmpty() ? "no position" : "position " + position;
            return previous.node() + " (" + state + ", now at " + member.host() + ")";
        }
    }

    /** Chooses the engine from which the cluster forms again. At least one candidate must have a previous owner. */
    static AdoptionDecision choose(List<Candidate> candidates, String adopt) {
        List<Orphan> orphans = candidates.stream()
                .flatMap(candidate ->
                        candidate.previousOwner().map(previous -> new Orphan(candidate.member(), previous)).stream())
                .toList();
        Set<String> presentOwners =
                orphans.stream().map(orphan -> orphan.previous().node()).collect(Collectors.toSet());
        String engines = orphans.stream().map(Orphan::describe).collect(Collectors.joining(", "));
        if (presentOwners.size() < orphans.size()) {
            return AdoptionDecision.unresolved("two nodes use the same engine, or copies of one engine: " + engines
                    + ". Check ENGINE_HOST and ENGINE_PORT on each node");
        }
        for (Candidate candidate : candidates) {
            if (candidate.previousOwner().isEmpty() && candidate.holdsData()) {
                return AdoptionDecision.unresolved(
                        "the engine of " + candidate.member().describe() + " holds data that does not"
                                + " come from the cluster of " + engines + ". Check its ENGINE_HOST and ENGINE_PORT");
            }
        }
        List<String> clusters = orphans.stream()
                .map(orphan -> orphan.previous().cluster())
                .distinct()
                .toList();
        List<Orphan> complete =
                orphans.stream().filter(orphan -> orphan.previous().complete()).toList();
        Optional<Orphan> named = complete.stream()
                .filter(orphan -> orphan.previous().node().equals(adopt))
                .findFirst();
        Optional<Orphan> best = clusters.size() == 1 ? mostAdvanced(complete) : Optional.empty();
        Optional<String> uncertainty =
                named.isPresent() ? Optional.empty() : findUncertainty(orphans, presentOwners, clusters);
        Optional<Orphan> chosen = named.or(() -> best);
        if (chosen.isPresent() && uncertainty.isEmpty()) {
            return new AdoptionDecision(Optional.of(chosen.get().member().id()), "", false, clusters);
        }
        if (complete.isEmpty()) {
            return AdoptionDecision.unresolved("no engine holds a complete copy of the data: " + engines
                    + ". Start the other nodes of the cluster, or restore a backup into a new cluster");
        }
        String choices = best.map(List::of).orElse(complete).stream()
                .map(orphan -> "ADOPT=" + orphan.previous().node())
                .collect(Collectors.joining(" or "));
        return AdoptionDecision.unresolved("the cluster cannot form again automatically, because "
                + uncertainty.orElse("no engine has all transactions of the other engines")
                + ". The engines belonged to "
                + engines + ". If nodes of the old cluster are still running, list them in PEERS. Otherwise set "
                + choices
                + " on all nodes: the cluster then keeps the data of that engine and reseeds the other engines");
    }

    /**
     * Returns the engine that has all transactions of the other engines, if any. On a tie, the engine that is still
     * writable (the former leader) wins, because MySQL does not report commits that still wait for an acknowledgement.
     */
    private static Optional<Orphan> mostAdvanced(List<Orphan> orphans) {
        return orphans.stream()
                .filter(one -> orphans.stream()
                        .allMatch(other -> one.previous()
                                .progress()
                                .includes(other.previous().progress())))
                .max(Comparator.comparing(orphan -> orphan.previous().writable()));
    }

    /** Returns why the engines may not be the complete set of one cluster, or empty if they are. */
    private static Optional<String> findUncertainty(
            List<Orphan> orphans, Set<String> presentOwners, List<String> clusters) {
        if (clusters.size() > 1) {
            return Optional.of("the engines come from different clusters");
        }
        Set<String> missing = new TreeSet<>();
        for (Orphan orphan : orphans) {
            if (orphan.previous().voters().isEmpty()) {
                return Optional.of("the engine of " + orphan.previous().node() + " has no list of the voters");
            }
            missing.addAll(orphan.previous().voters());
        }
        missing.removeAll(presentOwners);
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("the engines of these voters are missing: " + String.join(", ", missing));
    }

    /** Returns why a node whose engine had {@code previous} as its owner must not join {@code cluster}. */
    static Optional<String> findJoinProblem(Member self, PreviousOwner previous, Membership cluster, String adopt) {
        if (cluster.clusterId().equals(previous.cluster())) {
            return Optional.empty();
        }
        if (!cluster.isOrReplaces(previous.cluster())) {
            return Optional.of("the engine belongs to node " + previous.node() + " of cluster " + previous.cluster()
                    + ", but the peers are members of cluster " + cluster.clusterId()
                    + ". The engine was not changed. Check ENGINE_HOST, ENGINE_PORT and PEERS");
        }
        boolean neverVoted = !self.kind().votes() && !previous.voters().contains(previous.node());
        return neverVoted || adopt.equals(cluster.clusterId())
                ? Optional.empty()
                : Optional.of("the cluster was recovered without node " + previous.node() + ", whose engine may hold"
                        + " transactions that the cluster lacks. Dump the engine if you need them, then set ADOPT="
                        + cluster.clusterId() + " on this node to reseed the engine from the cluster");
    }
}
