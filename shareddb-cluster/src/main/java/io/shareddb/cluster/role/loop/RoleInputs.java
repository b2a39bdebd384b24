package io.shareddb.cluster.role.loop;

import io.shareddb.log.NodeId;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.archive.LeadershipListener;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The external inputs of a role. Only the latest values are kept; changes are not queued. Every change wakes the role.
 * Thread-safe.
 */
public final class RoleInputs implements LeadershipListener {
    /** The status reason of a node that is cut off from the Raft log. */
    public static final String CUT_OFF_REASON = "its Raft log lacks entries that no other node retains";

    /**
     * The values of all inputs at one instant.
     *
     * @param leadingTerm the term in which this node leads and may open an epoch, or 0 for none
     * @param leader the last known leader
     * @param term the term to which {@code leader} refers
     * @param lastMissingIndex the index of the last log entry that this node requested and that no node retains, or 0
     *     for none
     * @param fatalError the failure that stopped the log, or null
     * @param stopping whether a planned stop was requested
     * @param draining whether another node should lead
     */
    public record Snapshot(
            long leadingTerm,
            Optional<NodeId> leader,
            long term,
            long lastMissingIndex,
            @Nullable Throwable fatalError,
            boolean stopping,
            boolean draining) {
        public boolean isLeader() {
            return leadingTerm > 0;
        }

        /**
         * Returns whether no node can provide the next log entries. This node then makes no progress, regardless of
         * what the cluster commits.
         */
        public boolean isCutOff(ReplicatedLog log) {
            return lastMissingIndex > 0 && log.state().commitIndex() < lastMissingIndex;
        }
    }

    private final Runnable wake;
    private Snapshot snapshot = new Snapshot(0, Optional.empty(), 0, 0, null, false, false); // Guarded by this.

    public RoleInputs(Runnable wake) {
        this.wake = wake;
    }

    public synchronized Snapshot snapshot() {
        return snapshot;
    }

    private void update(UnaryOperator<Snapshot> change) {
        synchronized (this) {
            snapshot = change.apply(snapshot);
        }
        wake.run();
    }

    @Override
    public void onLeader(long term) {
        update(previous -> new Snapshot(
                Math.max(term, previous.leadingTerm),
                previous.leader,
                Math.max(term, previous.term),
                previous.lastMissingIndex,
                previous.fatalError,
                previous.stopping,
                previous.draining));
    }

    @Override
    public void onNotLeader(long term) {
        update(previous -> new Snapshot(
                previous.leadingTerm <= term ? 0 : previous.leadingTerm,
                previous.leader,
                previous.term,
                previous.lastMissingIndex,
                previous.fatalError,
                previous.stopping,
                previous.draining));
    }

    @Override
    public void onLeaderChanged(Optional<NodeId> leader, long term) {
        update(previous -> term < previous.term
                ? previous
                : new Snapshot(
                        previous.leadingTerm,
                        leader,
                        term,
                        previous.lastMissingIndex,
                        previous.fatalError,
                        previous.stopping,
                        previous.draining));
    }

    @Override
    public void onReseedRequired(long firstAvailable) {
        update(previous -> new Snapshot(
                previous.leadingTerm,
                previous.leader,
                previous.term,
                firstAvailable - 1,
                previous.fatalError,
                previous.stopping,
                previous.draining));
    }

    /** Records that the Raft log has failed permanently. */
    @Override
    public void onFatal(Throwable cause) {
        update(previous -> new Snapshot(
                previous.leadingTerm,
                previous.leader,
                previous.term,
                previous.lastMissingIndex,
                cause,
                previous.stopping,
                previous.draining));
    }

    public void setDraining(boolean draining) {
        update(previous -> new Snapshot(
                previous.leadingTerm,
                previous.leader,
                previous.term,
                previous.lastMissingIndex,
                previous.fatalError,
                previous.stopping,
                draining));
    }

    public void requestStop() {
        update(previous -> new Snapshot(
                previous.leadingTerm,
                previous.leader,
                previous.term,
                previous.lastMissingIndex,
                previous.fatalError,
                true,
                previous.draining));
    }
}
