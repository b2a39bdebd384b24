package io.shareddb.cluster.role;

import io.shareddb.cluster.role.health.AppliedSeq;
import io.shareddb.cluster.role.health.ConnectionMonitor;
import io.shareddb.engine.ReplicaSetEngine;
import io.shareddb.engine.ReplicaSetEngine.MemberState;
import io.shareddb.log.NodeId;
import io.shareddb.log.history.CommitPoint;
import io.shareddb.log.io.FailureText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls a {@link ReplicaSetEngine} on a worker thread. Role thread only, except for {@link #progress} and {@link
 * #isConnectedTo}.
 */
final class ReplicaSetMonitor {
    private static final Logger log = LoggerFactory.getLogger(ReplicaSetMonitor.class);

    /** An engine with this lag would delay majority commits for as long, so it does not count toward a quorum. */
    private static final double MAX_LAG_SECONDS = 10;

    /** The health of the peers expires after this time, because the engine or the polls may hang. */
    private static final Duration HEALTH_TTL = Duration.ofSeconds(3);

    /**
     * The result of one poll.
     *
     * @param state empty if the engine did not respond
     * @param generation identifies the engine's process
     */
    private record Sample(Optional<MemberState> state, int generation, long startedNanos) {}

    /** A point of the history that the engine has yet to reach, and the time at which it was first seen. */
    private record Goal(CommitPoint point, long sinceNanos) {}

    /** The members whose engines were healthy and not far behind at the given time. */
    private record HealthyPeers(Set<NodeId> members, long seenNanos) {}

    private final RoleContext context;
    private final ConnectionMonitor connections;
    private Sample last = new Sample(Optional.empty(), -1, 0);
    private long respondedNanos;
    private boolean polling;
    private @Nullable Goal goal; // Used by one job at a time.
    private volatile AppliedSeq.Progress progress = new AppliedSeq.Progress(0, 0);
    private volatile HealthyPeers healthy = new HealthyPeers(Set.of(), 0);

    ReplicaSetMonitor(RoleContext context) {
        this.context = context;
        this.connections =
                new ConnectionMonitor(context.executor(), context.dependencies().engine());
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
            if (generation != last.generation()) {
                connections.reset();
            } else if (failure == null) {
                connections.onPollAnswered();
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
        healthy = new HealthyPeers(
                state.isConsistent() ? engine.findHealthy(peersWithoutLag()) : Set.of(), context.nanoTime());
        return state;
    }

    private List<NodeId> peersWithoutLag() {
        return context.dependencies().peers().get().stream()
                .filter(peer -> peer.lastKnown() != null && peer.lastKnown().lagSeconds() < MAX_LAG_SECONDS)
                .map(peer -> peer.member().id())
                .toList();
    }

    /** Returns whether the engine has recently found that of {@code member} healthy and not far behind. */
    boolean isConnectedTo(NodeId member) {
        HealthyPeers seen = healthy;
        return seen.members().contains(member) && context.millisSince(seen.seenNanos()) < HEALTH_TTL.toMillis();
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

    /**
     * Returns the state of the running engine, or empty if that engine did not respond to the last poll. The result is
     * also empty while the engine answers no new connections, except that a primary serves until it {@link #isHung}.
     */
    Optional<MemberState> state() {
        boolean silent = connections.isSilent(context.settings().failoverTimeout());
        return isCurrent() ? last.state().filter(state -> !silent || state == MemberState.PRIMARY) : Optional.empty();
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

    /** Forgets that the engine has been silent, because a restart cannot help an engine whose disk hangs. */
    void excuseSilence() {
        respondedNanos = context.nanoTime();
        connections.reset();
    }

    boolean isHung() {
        long unansweredNanos = last.startedNanos() - respondedNanos;
        return isCurrent()
                && (unansweredNanos > context.settings().killTimeout().toNanos() || connections.isHung());
    }

    private boolean isCurrent() {
        return last.generation() == context.supervisor().generation();
    }

    AppliedSeq.Progress progress() {
        return progress;
    }
}
