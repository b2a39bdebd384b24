package io.shareddb.cluster.recovery;

import io.shareddb.cluster.member.RecoveryPlan;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Plans and performs the recovery of a cluster that has permanently lost its quorum. Not thread-safe.
 *
 * @param survivors all participating nodes
 * @param plan the plan, which is the same on all survivors
 * @param resumes whether this recovery continues one that was confirmed and started earlier
 */
public record Recovery(List<Survivor> survivors, RecoveryPlan plan, boolean resumes) {
    private static final Comparator<Survivor> MOST_ADVANCED = Comparator.comparingLong(
                    (Survivor survivor) -> survivor.lastPosition().term())
            .thenComparingLong(survivor -> survivor.lastPosition().index())
            .thenComparing(Survivor::id, Comparator.reverseOrder());

    public Recovery {
        survivors = List.copyOf(survivors);
    }

    /**
     * Plans a recovery without changing anything.
     *
     * @param survivors at least one node, all from the same cluster
     * @param reachableVoters the other voters that are reachable
     * @param successor a random id for the new cluster
     * @param startTime the current time in human-readable form
     * @throws RecoveryException if the recovery is unnecessary or unsafe
     */
    public static Recovery of(
            List<Survivor> survivors, Set<NodeId> reachableVoters, String successor, String startTime) {
        Optional<RecoveryPlan> unfinishedPlan = survivors.stream()
                .flatMap(survivor -> survivor.unfinishedPlan().stream())
                .findFirst();
        if (unfinishedPlan.isPresent()) {
            return resume(survivors, unfinishedPlan.get());
        }
        Survivor first = survivors.get(0);
        Set<NodeId> survivingIds = new HashSet<>();
        for (Survivor survivor : survivors) {
            if (!survivor.membership().clusterId().equals(first.membership().clusterId())) {
                throw new RecoveryException(survivor.location() + " belongs to the cluster "
                        + survivor.membership().clusterId() + ", but " + first.location() + " belongs to "
                        + first.membership().clusterId() + " (expected: nodes of one cluster)");
            }
            if (!survivingIds.add(survivor.id())) {
                throw new RecoveryException(survivor.location() + " is another copy of " + survivor.id()
                        + " (expected: only the newest copy of each node)");
            }
        }
        Survivor chosen = chooseSurvivor(survivors);
        chosen.incompleteReason().ifPresent(reason -> {
            throw new RecoveryException(chosen.location() + ": " + reason + " (use another survivor, or a backup)");
        });
        Members members = chosen.members();
        List<NodeId> voters = survivors.stream()
                .map(Survivor::id)
                .filter(members::isVoter)
                .sorted()
                .toList();
        long availableVoters = members.voters().stream()
                .filter(voter -> survivingIds.contains(voter) || reachableVoters.contains(voter))
                .count();
        if (availableVoters * 2 > members.voters().size()) {
            throw new RecoveryException(
                    availableVoters + " of the " + members.voters().size() + " voters " + members.voters()
                            + " are present or reachable, which is a quorum: no recovery is needed (start them"
                            + " all, then remove the lost nodes with 'shareddb node remove')");
        }
        if (voters.isEmpty()) {
            voters = List.of(chosen.id()); // Only a replica has survived.
        }
        for (Survivor survivor : survivors) {
            if (!voters.contains(survivor.id())) {
                throw new RecoveryException(survivor.location() + ": " + survivor.id()
                        + " was not a voter (leave it out; after the recovery, empty its directory and start it)");
            }
        }
        long term = survivors.stream().mapToLong(Survivor::term).max().orElseThrow() + 1;
        return new Recovery(
                survivors,
                new RecoveryPlan(
                        chosen.membership().clusterId(),
                        successor,
                        chosen.id(),
                        voters,
                        term,
                        startTime,
                        false,
                        null,
                        null),
                false);
    }

    /**
     * Plans a recovery that keeps the data of one halted engine, and discards the Raft log with the transactions that
     * the engine cannot apply. The parameters are those of {@link #of}.
     */
    public static Recovery ofHaltedEngine(
            List<Survivor> survivors, Set<NodeId> reachableVoters, String successor, String startTime) {
        Survivor chosen = survivors.get(0);
        if (chosen.unfinishedPlan().isPresent()) {
            return resume(survivors, chosen.unfinishedPlan().get());
        }
        if (survivors.size() > 1) {
            throw new RecoveryException(
                    survivors.size() + " directories were given (expected: the one whose data is kept)");
        }
        if (!reachableVoters.isEmpty()) {
            throw new RecoveryException(
                    reachableVoters + " must be stopped first. If the former leader is running, start"
                            + " this node instead, which loses nothing.");
        }
        long seq = chosen.haltedAfter()
                .orElseThrow(() -> new RecoveryException(chosen.location()
                        + " was not halted when it stopped (expected: a follower whose applier fails)"));
        return new Recovery(
                survivors,
                new RecoveryPlan(
                        chosen.membership().clusterId(),
                        successor,
                        chosen.id(),
                        List.of(chosen.id()),
                        0,
                        startTime,
                        false,
                        seq,
                        null),
                false);
    }

    /**
     * Plans one stopped replica's part of a {@link ReplicaPromotion}.
     *
     * @throws RecoveryException if the replica's log has changed since the plan, so that the plan would lose commits
     */
    public static Recovery ofReplica(Survivor replica, RecoveryPlan plan) {
        RecoveryPlan.Fork fork = Objects.requireNonNull(plan.fork());
        boolean chosen = replica.id().equals(plan.chosen());
        Position last = replica.lastPosition();
        if (chosen ? !last.equals(fork.end()) : !fork.covers(last, replica.term())) {
            throw new RecoveryException(
                    "a leader of the former cluster has reached " + replica.id() + " since the promotion was planned");
        }
        replica.incompleteReason().filter(reason -> chosen).ifPresent(reason -> {
            throw new RecoveryException(reason);
        });
        if (chosen && fork.lastSeq() != null) { // A running node numbers only the transactions known to be committed.
            fork = replica.fork();
        }
        return new Recovery(List.of(replica), plan.withFork(fork), false);
    }

    private static Recovery resume(List<Survivor> survivors, RecoveryPlan unfinishedPlan) {
        List<NodeId> survivorIds = survivors.stream().map(Survivor::id).sorted().toList();
        boolean alone = unfinishedPlan.fork() != null && survivors.size() == 1;
        if (!alone && !survivorIds.equals(unfinishedPlan.voters())) {
            throw new RecoveryException("the recovery started at " + unfinishedPlan.at()
                    + " was not finished; it used the directories of " + unfinishedPlan.voters()
                    + ", but these belong to " + survivorIds + " (expected: the same directories)");
        }
        return new Recovery(survivors, unfinishedPlan, true);
    }

    /** Returns the survivor with the most advanced log, preferring voters. */
    private static Survivor chooseSurvivor(List<Survivor> survivors) {
        Survivor best = survivors.stream().max(MOST_ADVANCED).orElseThrow();
        return survivors.stream()
                .filter(survivor -> best.members().isVoter(survivor.id()))
                .max(MOST_ADVANCED)
                .orElse(best);
    }

    /** Returns the survivor whose log the new cluster continues. */
    public Survivor chosen() {
        return survivors.stream()
                .filter(survivor -> survivor.id().equals(plan.chosen()))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the members that do not take part in the recovery. */
    public List<NodeId> lostMembers() {
        return chosen().members().all().stream()
                .filter(member -> !plan.voters().contains(member))
                .toList();
    }

    /**
     * Performs the recovery. After a crash, the survivors are either unchanged or in a state from which a second run
     * completes the recovery.
     */
    public void apply() throws IOException {
        for (Survivor survivor : survivors) {
            survivor.savePlan(plan);
        }
        for (Survivor survivor : survivors) {
            survivor.applyPlan(plan);
        }
        for (Survivor survivor : survivors) {
            survivor.savePlan(plan.asFinished());
        }
    }
}
