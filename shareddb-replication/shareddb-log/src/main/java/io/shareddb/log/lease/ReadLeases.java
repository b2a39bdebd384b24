package io.shareddb.log.lease;

import io.shareddb.log.NodeId;
import io.shareddb.log.transport.LogThread;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * The read leases of one node: the one that it holds while it has readers, and the promises that it has made to other
 * nodes. Log thread only, except for {@link #leasedIndex}.
 *
 * <p>The Raft log keeps the promises. It passes no vote to its library while {@link #forbidsElection} holds, and no
 * acknowledgement beyond the {@link #commitLimit}.
 */
public final class ReadLeases {
    static final Duration RENEWAL_INTERVAL = Duration.ofMillis(75);

    /** A node releases its lease after this time without a read. */
    static final Duration IDLE_TIME = Duration.ofMinutes(1);

    /** A follower also releases it after this many entries without a read, because each entry waits for it. */
    static final int IDLE_ENTRIES = 1_000;

    private final LogThread thread;
    private final RoundTrips roundTrips = new RoundTrips();
    private final LeaseHolder holder;
    private final LeaseGrantor grantor;
    private final AtomicBoolean renewing = new AtomicBoolean();
    private long lastReadNanos;
    private long lastReadIndex;
    private RaftView view;
    private volatile boolean leading;
    private volatile boolean hasNewReads;
    private volatile long lastIndex;
    private volatile long commitIndex;
    private volatile boolean stopped;

    /**
     * Creates an instance without a lease and without promises.
     *
     * @param sender sends a message at once, or drops it
     * @param incarnation a random number
     * @param onPromiseEnded runs when the {@link #commitLimit} may have risen without an acknowledgement
     */
    public ReadLeases(
            NodeId self,
            LogThread thread,
            BiConsumer<NodeId, LeaseMessage> sender,
            long incarnation,
            Runnable onPromiseEnded) {
        this.thread = thread;
        this.view = RaftView.initial(self);
        this.holder = new LeaseHolder(view, thread, sender, roundTrips, incarnation);
        this.grantor = new LeaseGrantor(view, thread, sender, roundTrips, onPromiseEnded);
    }

    /**
     * Returns an index of this node's log at or after every entry that any node has committed before this call. Returns
     * empty without a lease, and requests one. Any thread may call this method.
     */
    public OptionalLong leasedIndex() {
        recordRead();
        if (stopped || !holder.isValid(commitIndex)) {
            return OptionalLong.empty();
        }
        // The leader has seen each commit. A follower may have entries of whose commit it has not heard yet.
        return OptionalLong.of(leading ? commitIndex : lastIndex);
    }

    private void recordRead() {
        if (!hasNewReads) {
            hasNewReads = true;
        }
        if (!renewing.get() && renewing.compareAndSet(false, true)) {
            thread.tryExecute(this::renew);
        }
    }

    private void renew() {
        if (hasNewReads) {
            hasNewReads = false;
            lastReadNanos = thread.nanoTime();
            lastReadIndex = lastIndex;
        }
        boolean idle = thread.nanoTime() - lastReadNanos >= IDLE_TIME.toNanos()
                || (!view.isLeader() && lastIndex - lastReadIndex >= IDLE_ENTRIES);
        if (idle) {
            holder.release();
            renewing.set(false);
        } else if (!stopped) {
            holder.renew();
            thread.schedule(this::renew, RENEWAL_INTERVAL);
        }
    }

    /**
     * Keeps the promises that this node may have made before it restarted.
     *
     * @param term the term on its disk
     * @param exitNanos a time at which the earlier process had certainly exited
     */
    public void onRestarted(long term, long exitNanos) {
        grantor.assumePromises(term, exitNanos);
    }

    /** Must be called before any message reveals the new state. */
    public void onViewChanged(RaftView next) {
        if (next.equals(view)) {
            return;
        }
        boolean newLeader = next.leader() != null && (next.term() != view.term() || view.leader() == null);
        view = next;
        leading = next.isLeader();
        roundTrips.retain(next.members().all());
        holder.onViewChanged(next);
        grantor.onViewChanged(next);
        if (newLeader && renewing.get()) {
            holder.renew(); // Reads have been waiting during the election.
        }
    }

    /** Must be called before this node acknowledges the entry. Later entries have been removed. */
    public void onAppended(long index) {
        lastIndex = index;
    }

    /** Must be called after the application has received the entry. */
    public void onCommitted(long index) {
        lastIndex = Math.max(lastIndex, index);
        commitIndex = index;
    }

    public void onMessage(NodeId from, LeaseMessage message) {
        switch (message) {
            case LeaseMessage.Request request -> {
                if (leading) {
                    recordRead(); // The leader's own requests measure the distances to its followers.
                }
                grantor.onRequest(from, request, lastIndex, commitIndex);
            }
            case LeaseMessage.Grant grant -> holder.onGrant(from, grant);
            case LeaseMessage.Revoke _ -> holder.onRevoke(from);
            case LeaseMessage.Release release -> grantor.onRelease(from, release);
        }
    }

    /** Records that a follower of this leader has all entries up to {@code index}. */
    public void onAcknowledged(NodeId follower, long index) {
        grantor.onAcknowledged(follower, index);
    }

    /** Returns the last entry that this leader may commit. */
    public long commitLimit() {
        return grantor.commitLimit();
    }

    /** Returns whether commits wait for {@code follower}. */
    public boolean isHolder(NodeId follower) {
        return grantor.hasPromised(follower);
    }

    /** Returns whether this node must not yet cast or count a vote in {@code term}. */
    public boolean forbidsElection(long term) {
        return grantor.forbidsElection(term);
    }

    /** Asks all holders to release this node's promises, and runs {@code action} once none is left, or on a stop. */
    public void whenReleased(Runnable action) {
        grantor.whenReleased(action);
    }

    /** Releases this node's lease, so that commits need not wait for its end. */
    public void stop() {
        stopped = true;
        holder.release();
        grantor.stop();
    }
}
