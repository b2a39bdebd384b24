package io.shareddb.log.raft;

import io.microraft.Ordered;
import io.shareddb.log.AppendException;
import io.shareddb.log.AppendException.Reason;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.transport.LogThread;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides read indexes for linearizable reads. Log thread only.
 *
 * <p>One query at a time runs in MicroRaft, and barriers that arrive during its round share the next one. The
 * acknowledgements of the running round prove nothing about the time after such a barrier arrived.
 */
final class ReadBarriers {
    private final LogThread thread;
    private final Supplier<CompletableFuture<Ordered<Object>>> query;
    private List<CompletableFuture<Long>> inFlight = new ArrayList<>();
    private List<CompletableFuture<Long>> waiting = new ArrayList<>();
    private boolean leading;
    private boolean ready;

    /** Creates an instance that calls {@code query} to start each round. */
    ReadBarriers(LogThread thread, Supplier<CompletableFuture<Ordered<Object>>> query) {
        this.thread = thread;
        this.query = query;
    }

    void add(CompletableFuture<Long> barrier) {
        if (leading) {
            waiting.add(barrier);
            scheduleRound();
        } else {
            barrier.completeExceptionally(notLeader());
        }
    }

    /**
     * Updates this node's role. Barriers wait until the leader is ready, which means that it has committed an entry of
     * its own term.
     */
    void onRoleChanged(boolean nowLeading, boolean nowReady) {
        leading = nowLeading;
        ready = nowReady;
        if (!leading) {
            failWaiting(notLeader());
        } else {
            scheduleRound();
        }
    }

    /** Fails all barriers, because the log is stopping and no round will complete. */
    void stop(AppendException cause) {
        leading = false;
        inFlight.forEach(barrier -> barrier.completeExceptionally(cause));
        failWaiting(cause);
    }

    private void failWaiting(AppendException cause) {
        List<CompletableFuture<Long>> failed = waiting;
        waiting = new ArrayList<>();
        failed.forEach(barrier -> barrier.completeExceptionally(cause));
    }

    /**
     * Schedules the next round. It must not start immediately, because MicroRaft may be calling this class while it
     * completes a round.
     */
    private void scheduleRound() {
        if (!waiting.isEmpty()) {
            thread.execute(this::startRound);
        }
    }

    private void startRound() {
        if (!leading || !ready || !inFlight.isEmpty() || waiting.isEmpty()) {
            return;
        }
        inFlight = waiting;
        waiting = new ArrayList<>();
        var _ = query.get().whenComplete(this::onRoundCompleted);
    }

    private void onRoundCompleted(@Nullable Ordered<Object> result, @Nullable Throwable failure) {
        List<CompletableFuture<Long>> completed = inFlight;
        inFlight = new ArrayList<>();
        for (CompletableFuture<Long> barrier : completed) {
            if (result != null) {
                barrier.complete(result.getCommitIndex());
            } else {
                barrier.completeExceptionally(new AppendException(
                        Reason.UNKNOWN, "no quorum answered the read barrier: " + FailureText.of(failure)));
            }
        }
        scheduleRound();
    }

    private static AppendException notLeader() {
        return new AppendException(Reason.NOT_LEADER, "this node is not the leader; ask the leader for a read barrier");
    }
}
