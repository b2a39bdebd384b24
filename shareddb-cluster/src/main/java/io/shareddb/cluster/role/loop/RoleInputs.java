package io.shareddb.cluster.role.loop;

import io.shareddb.log.LeadershipListener;
import io.shareddb.log.NodeId;
import io.shareddb.log.ReplicatedLog;
import java.util.Optional;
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
    // The current inputs, all guarded by this.
    private volatile long leadingTerm;
    private Optional<NodeId> leader = Optional.empty();
    private long term;
    private long lastMissingIndex;
    private @Nullable Throwable fatalError;
    private boolean stopping;
    private boolean draining;

    public RoleInputs(Runnable wake) {
        this.wake = wake;
    }

    public synchronized Snapshot snapshot() {
        return new Snapshot(leadingTerm, leader, term, lastMissingIndex, fatalError, stopping, draining);
    }

    /** Returns {@link Snapshot#leadingTerm} without a lock. */
    public long leadingTerm() {
        return leadingTerm;
    }

    private void update(Runnable change) {
        synchronized (this) {
            change.run();
        }
        wake.run();
    }

    @Override
    public void onLeader(long newTerm) {
        update(() -> {
            if (newTerm > leadingTerm) {
                leadingTerm = newTerm;
            }
            term = Math.max(newTerm, term);
        });
    }

    @Override
    public void onNotLeader(long lostTerm) {
        update(() -> {
            if (leadingTerm <= lostTerm) {
                leadingTerm = 0;
            }
        });
    }

    @Override
    public void onLeaderChanged(Optional<NodeId> newLeader, long newTerm) {
        update(() -> {
            if (newTerm >= term) {
                leader = newLeader;
                term = newTerm;
            }
        });
    }

    @Override
    public void onReseedRequired(long firstAvailable) {
        update(() -> lastMissingIndex = firstAvailable - 1);
    }

    /** Records that the Raft log has failed permanently. */
    @Override
    public void onFatal(Throwable cause) {
        update(() -> fatalError = cause);
    }

    public void setDraining(boolean enabled) {
        update(() -> draining = enabled);
    }

    public void requestStop() {
        update(() -> stopping = true);
    }
}
