package io.shareddb.cluster.recovery;

import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.RecoveryPlan;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.role.reconcile.PersistentRoleState;
import io.shareddb.cluster.role.reconcile.ReplicaCopy;
import io.shareddb.log.LogCorruptException;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.history.OfflineHistory;
import io.shareddb.log.position.PositionCodec;
import io.shareddb.log.raft.OfflineLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The files of a stopped node that has survived a quorum loss. Keeps the node's Raft log open until closed. Not
 * thread-safe.
 */
public final class Survivor implements AutoCloseable {
    private final String location;
    private final StateStore store;
    private final Membership membership;
    private final OfflineLog log;
    private final OfflineHistory history;

    private Survivor(String location, StateStore store, Membership membership, OfflineLog log, OfflineHistory history) {
        this.location = location;
        this.store = store;
        this.membership = membership;
        this.log = log;
        this.history = history;
    }

    /**
     * Opens a node's files and reads its entire log.
     *
     * @param location the human-readable location of the files
     * @param store the node's persistent state
     * @param logDirectory the directory of the Raft log, which must not be running
     * @param historyDirectory the directory of the log's indexes
     * @param families the position codecs of all engine types that may have written to the log
     * @throws RecoveryException if the node was not a cluster member, or its log is unusable
     */
    public static Survivor open(
            String location,
            StateStore store,
            Path logDirectory,
            Path historyDirectory,
            Collection<? extends PositionCodec> families)
            throws IOException {
        Membership membership = LocalNode.lastMembership(store)
                .orElseThrow(() -> new RecoveryException(
                        location + " is not the directory of a cluster member: the node never joined a cluster, or was"
                                + " removed from it"));
        try {
            OfflineLog log = OfflineLog.open(logDirectory);
            try {
                OfflineHistory history = new OfflineHistory(historyDirectory, families, log.latestSnapshot());
                log.read(history);
                return new Survivor(location, store, membership, log, history);
            } catch (IOException | RuntimeException e) {
                log.close();
                throw e;
            }
        } catch (LogCorruptException e) {
            throw new RecoveryException(location + ": its Raft log cannot be used: " + e.getMessage());
        }
    }

    public StateStore store() {
        return store;
    }

    public NodeId id() {
        return log.self();
    }

    /** Returns the human-readable location of the node's files. */
    public String location() {
        return location;
    }

    /** Returns the node's cluster, which may already be the successor if a recovery was interrupted. */
    public Membership membership() {
        return membership;
    }

    /** Returns the members with the addresses that the node last knew. */
    public List<Member> knownMembers() {
        return MemberDirectory.load(store).orElse(membership.members());
    }

    /** Returns the latest membership in the node's log. */
    public Members members() {
        return log.members();
    }

    /** Returns the highest term that the node has seen. */
    public long term() {
        return Math.max(log.term(), log.lastPosition().term());
    }

    /** Returns the position of the last entry in the node's log. */
    public Position lastPosition() {
        return log.lastPosition();
    }

    /** Returns the sequence number of the last transaction in the log, whether committed or not. */
    public long lastSeq() {
        return history.seq();
    }

    /** Returns the end of the log, including the transactions that are not known to be committed. */
    public RecoveryPlan.Fork fork() {
        return new RecoveryPlan.Fork(lastPosition(), lastSeq(), history.timestampMillis());
    }

    /** Returns the sequence number of the last transaction that the node's files show to be committed. */
    public long committedSeq() {
        return history.committedSeq();
    }

    /** Returns why neither the node's engine nor its log has all the data, or empty if the data is complete. */
    public Optional<String> incompleteReason() {
        if (ReplicaCopy.read(store).filter(copy -> !copy.complete()).isPresent()) {
            return Optional.of("its engine has not finished copying the data");
        }
        boolean witness = knownMembers().stream()
                .anyMatch(member -> member.id().equals(id()) && member.kind() == NodeKind.WITNESS);
        Optional<String> engineProblem = witness
                ? Optional.of("it is a witness, without an engine")
                : Optional.ofNullable(new PersistentRoleState(store).reseedReason())
                        .map(reason -> "its engine must be reseeded (" + reason + ")");
        boolean logComplete = log.firstIndex() <= 1 && membership.adopted() == null;
        return engineProblem
                .filter(problem -> !logComplete)
                .map(problem -> problem + ", and its Raft log does not start at the first transaction");
    }

    /** Returns the engine's last transaction if its applier cannot get past it. */
    Optional<Long> haltedAfter() {
        return Optional.ofNullable(new PersistentRoleState(store).haltedAfter());
    }

    /** Returns the plan of an interrupted recovery, if any. */
    Optional<RecoveryPlan> unfinishedPlan() {
        return RecoveryPlan.read(store).filter(plan -> !plan.done());
    }

    /** Stores the plan. Once an unfinished plan is stored, the node refuses to start until the recovery is complete. */
    void savePlan(RecoveryPlan plan) {
        plan.write(store);
    }

    /** Applies the plan to this node's files. Idempotent. */
    void applyPlan(RecoveryPlan plan) throws IOException {
        if (plan.discardsAfter() != null) {
            List<Member> self = knownMembers().stream()
                    .filter(member -> member.id().equals(id()))
                    .toList();
            Membership successor =
                    membership.clusterId().equals(plan.former()) ? membership.replacedBy(plan.successor()) : membership;
            MemberDirectory.save(store, self);
            new PersistentRoleState(store).setHaltedAfter(null);
            LocalNode.startOver(
                    store, new Membership(plan.successor(), successor.clusterName(), self, id(), successor.replaces()));
            return;
        }
        if (plan.chosen().equals(id())) {
            log.forceMembers(plan.term(), plan.voters());
        }
        if (plan.fork() != null) {
            ReplicaPromotion.markPromoted(store);
        }
        log.moveToCluster(plan.successor(), plan.term());
        LocalNode.moveToCluster(store, plan.former(), plan.successor());
    }

    @Override
    public void close() throws IOException {
        log.close();
    }
}
