package io.shareddb.cluster.role;

import io.shareddb.cluster.role.health.AppliedSeq;
import io.shareddb.engine.ReplicaSetEngine;
import io.shareddb.engine.ReplicaSetEngine.MemberState;
import io.shareddb.log.history.CommitPoint;
import io.shareddb.log.io.FailureText;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls a {@link ReplicaSetEngine} on a worker thread. Role thread only, except for {@link #progress}. */
final class ReplicaSetMonitor {
    private static final Logger log = LoggerFactory.getLogger(ReplicaSetMonitor.class);

    /**
     * The result of one poll.
     *
     * @param state empty if the engine did not respond
     * @param generation identifies the engine's process
     */
    private record Sample(Optional<MemberState> state, int generation, long startedNanos) {}

    /** A point of the history that the engine has yet to reach, and the time at which it was first seen. */
    private record Goal(CommitPoint point, long sinceNanos) {}

    private final RoleContext context;
    private Sample last = new Sample(Optional.empty(), -1, 0);
    private long respondedNanos;
    private boolean polling;
    private @Nullable Goal goal; // Used by one job at a time.
    private volatile AppliedSeq.Progress progress = new AppliedSeq.Progress(0, 0);

    ReplicaSetMonitor(RoleContext context) {
        this.context = context;
    }

    /** Starts a poll unless one is in flight, and wakes the role when it ends. */
    void poll(ReplicaSetEngine engine) {
        if (polling) {
            return;
        }
        polling = true;
        int generation = context.supervisor().generation();
        long startedNanos = context.nanoTime();
        context.executor().runBlocking(() -> read(engine), (state, failure) -> {
            polling = false;
            if (failure == null || generation != last.generation()) {
                respondedNanos = context.nanoTime();
            } else {
                log.debug("{} cannot poll its engine: {}", context.selfId(), FailureText.of(failure));
            }
            last = new Sample(Optional.ofNullable(state), generation, startedNanos);
            context.wake().run();
        });
    }

    private MemberState read(ReplicaSetEngine engine) {
        MemberState state = engine.memberState();
        CommitPoint committed = context.history().committed();
        if (!state.isConsistent()) {
            goal = null;
            progress = new AppliedSeq.Progress(state == MemberState.SYNCING ? 0 : progress.seq(), 0);
        } else if (committed.seq() == progress.seq() || engine.awaitApplied(committed.position(), Duration.ZERO)) {
            goal = null;
            progress = new AppliedSeq.Progress(committed.seq(), 0);
        } else {
            measureLag(engine, new Goal(committed, context.nanoTime()));
        }
        return state;
    }

    private void measureLag(ReplicaSetEngine engine, Goal newest) {
        Goal awaited = goal == null ? newest : goal;
        boolean reached = engine.awaitApplied(awaited.point().position(), Duration.ZERO);
        double waitedSeconds = context.millisSince(awaited.sinceNanos()) / 1000.0;
        goal = reached ? newest : awaited;
        progress = reached
                ? new AppliedSeq.Progress(awaited.point().seq(), waitedSeconds)
                : new AppliedSeq.Progress(progress.seq(), Math.max(progress.lagSeconds(), waitedSeconds));
    }

    /** Returns the state of the running engine, or empty if that engine did not respond to the last poll. */
    Optional<MemberState> state() {
        return isCurrent() ? last.state() : Optional.empty();
    }

    boolean is(MemberState state) {
        return state().equals(Optional.of(state));
    }

    boolean isConsistent() {
        return state().filter(MemberState::isConsistent).isPresent();
    }

    /** Returns whether {@link #state} is newer than the given monotonic time. */
    boolean hasPolledSince(long nanos) {
        return last.startedNanos() - nanos > 0;
    }

    boolean isHung() {
        return isCurrent()
                && last.startedNanos() - respondedNanos
                        > context.settings().killTimeout().toNanos();
    }

    private boolean isCurrent() {
        return last.generation() == context.supervisor().generation();
    }

    AppliedSeq.Progress progress() {
        return progress;
    }
}
