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
    public static final String CUT_OFF = "its Raft log lacks entries that no other node retains";

    /**
     * The values of all inputs at one instant.
     *
     * @param leadingTerm the term in which this node leads and may open an epoch, or 0 for none
     * @param leader the last known leader
     * @param term the term to which {@code leader} refers
     * @param lacksUpTo the index of the last log entry that this node requested and that no node retains, or 0 for none
     * @param fatal the failure that stopped the log, or null
     * @param stopping whether a planned stop was requested
     * @param draining whether another node should lead
     */
    public record Snapshot(
            long leadingTerm,
            Optional<NodeId> leader,
            long term,
            long lacksUpTo,
            @Nullable Throwable fatal,
            boolean stopping,
            boolean draining) {
        public boolean leads() {
            return leadingTerm > 0;
        }

        /**
         * Returns whether no node can provide the next log entries. This node then makes no progress, regardless of
         * what the cluster commits.
         */
        public boolean cutOff(ReplicatedLog log) {
            return lacksUpTo > 0 && log.state().commitIndex() < lacksUpTo;
        }
    }

    private final Runnable wake;
    private Snapshot now = new Snapshot(0, Optional.empty(), 0, 0, null, false, false); // Guarded by this.

    public RoleInputs(Runnable wake) {
        this.wake = wake;
    }

    public synchronized Snapshot now() {
        return now;
    }

    private void change(UnaryOperator<Snapshot> change) {
        synchronized (this) {
            now = change.apply(now);
        }
        wake.run();
    }

    @Override
    public void onLeader(long term) {
        change(was -> new Snapshot(
                Math.max(term, was.leadingTerm),
                was.leader,
                Math.max(term, was.term),
                was.lacksUpTo,
                was.fatal,
                was.stopping,
                was.draining));
    }

    @Override
    public void onNotLeader(long term) {
        change(was -> new Snapshot(
                was.leadingTerm <= term ? 0 : was.leadingTerm,
                was.leader,
                was.term,
                was.lacksUpTo,
                was.fatal,
                was.stopping,
                was.draining));
    }

    @Override
    public void onLeaderChanged(Optional<NodeId> leader, long term) {
        change(was -> term < was.term
                ? was
                : new Snapshot(was.leadingTerm, leader, term, was.lacksUpTo, was.fatal, was.stopping, was.draining));
    }

    @Override
    public void onReseedRequired(long firstAvailable) {
        change(was -> new Snapshot(
                was.leadingTerm, was.leader, was.term, firstAvailable - 1, was.fatal, was.stopping, was.draining));
    }

    /** Records that the Raft log has failed permanently. */
    @Override
    public void onFatal(Throwable cause) {
        change(was ->
                new Snapshot(was.leadingTerm, was.leader, was.term, was.lacksUpTo, cause, was.stopping, was.draining));
    }

    public void draining(boolean on) {
        change(was -> new Snapshot(was.leadingTerm, was.leader, was.term, was.lacksUpTo, was.fatal, was.stopping, on));
    }

    public void stop() {
        change(was ->
                new Snapshot(was.leadingTerm, was.leader, was.term, was.lacksUpTo, was.fatal, true, was.draining));
    }
}
