package io.shareddb.cluster.role;

import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.cluster.role.tuning.CommitGrouping;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.log.LogState;
import io.shareddb.log.io.FailureText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Manages this node's leadership, from promotion to demotion. Role thread only. */
final class LeaderState {
    private static final Logger log = LoggerFactory.getLogger(LeaderState.class);

    /** How long this node offers leadership to other nodes after a failure, before it retries its own promotion. */
    private static final Duration GIVE_AWAY = Duration.ofSeconds(3);

    private static final Duration SOON = Duration.ofMillis(50);
    private static final int MAX_DOUBLINGS = 3;

    /**
     * A promotion or a term as leader that failed while this node remained the Raft leader.
     *
     * @param retryAtNanos the time until which leadership is offered to other nodes
     * @param engineGeneration the engine process that failed
     */
    private record Failure(long term, long retryAtNanos, int engineGeneration) {}

    private final RoleContext role;
    private final LeadershipTransfer handOver;
    private final FollowerState following;
    private final Rebuild rebuild;
    private final LeaderSync sync;
    private final CommitGrouping grouping;
    private @Nullable Promotion takeover;
    private long openingSinceNanos;
    private long capturedIndex;
    private long leadingSinceNanos;
    private @Nullable Failure lastFailure;
    private int openTimeouts; // Counted since this node last became writable.

    LeaderState(
            RoleContext role, LeadershipTransfer handOver, FollowerState following, Rebuild rebuild, LeaderSync sync) {
        this.role = role;
        this.handOver = handOver;
        this.following = following;
        this.rebuild = rebuild;
        this.sync = sync;
        this.grouping = new CommitGrouping(role.thread());
    }

    /** Returns the current promotion, whether complete or not, or null if none was started. */
    @Nullable
    Promotion takeover() {
        return takeover;
    }

    /** Returns whether the engine has stopped following in order to lead. */
    boolean stoppedFollowing() {
        Promotion current = takeover;
        return current != null && current.stoppedFollowing();
    }

    /** Returns whether clients may write to the engine. */
    boolean isOpen() {
        Promotion current = takeover;
        return current != null && current.opened() && role.runner().ready();
    }

    /**
     * Starts a promotion, unless another node should lead or entries from the last attempt are still uncommitted.
     *
     * @return whether another step is due immediately
     */
    boolean begin(RoleInputs.Snapshot now) {
        Optional<String> yields = handOver.yields(now).or(() -> Optional.ofNullable(reasonToYield()));
        if (yields.isPresent()) {
            handOver.giveAway(now, yields.get());
            return false;
        }
        Failure failure = lastFailure;
        if (failure != null && failure.term() == now.leadingTerm()) {
            // A restarted engine may succeed.
            boolean anotherProcess = failure.engineGeneration() != role.runner().generation();
            long left =
                    anotherProcess ? 0 : failure.retryAtNanos() - role.thread().nanoTime();
            if (left > 0 && !handOver.candidates().isEmpty()) {
                handOver.giveAway(now, role.trouble().text());
                role.thread().schedule(Duration.ofNanos(left), role.wake());
                return false;
            }
            LogState state = role.parts().log().state();
            if (state.commitIndex() < state.lastIndex()) { // Entries from the last attempt are not committed yet.
                role.thread().schedule(SOON, role.wake());
                return false;
            }
        }
        if (handOver.transferring()) {
            return false;
        }
        takeover = new Promotion(
                now.leadingTerm(),
                role.parts(),
                role.runner().engine(),
                following.ahead(),
                role.thread().nanoTime(),
                role.wake());
        openingSinceNanos = role.thread().nanoTime();
        Duration limit = following.ahead() ? openLimit() : role.settings().takeover();
        role.thread().schedule(limit, role.wake());
        return true;
    }

    /**
     * Advances the current promotion or leadership transfer.
     *
     * @return whether another step is due immediately
     */
    boolean advance(RoleInputs.Snapshot now) {
        Promotion current = takeover;
        if (current == null) {
            return false;
        }
        handOverIfDue(now, current);
        if (current.done()) {
            return false;
        }
        Promotion.Step step = current.next();
        if (step == Promotion.Step.STOP_FOLLOWING) { // The remaining steps do not depend on the engine's lag.
            openingSinceNanos = role.thread().nanoTime();
            role.thread().schedule(openLimit(), role.wake());
        }
        try {
            boolean more = current.advance();
            if (current.done()) {
                arrived(current);
            }
            return more;
        } catch (RuntimeException e) {
            log.warn(
                    "{} cannot lead: {} (term={} step={})",
                    role.parts().own(),
                    FailureText.of(e),
                    current.term(),
                    step,
                    EngineException.ifUnexpected(e));
            end(now, "cannot lead, " + step + " failed: " + e.getMessage());
            rebuild.requestIfDiverged(e);
            return true;
        }
    }

    private void handOverIfDue(RoleInputs.Snapshot now, Promotion current) {
        if (now.draining() && current.done() && !handOver.active() && handOver.due()) {
            handOver.begin(Optional.empty(), LeadershipTransfer.Mode.INSIST, new CompletableFuture<>());
        }
        if (handOver.active()) {
            handOver.advance(isOpen());
        }
    }

    private void arrived(Promotion current) {
        role.trouble().isOver();
        following.arrived();
        handOver.leads();
        lastFailure = null;
        openTimeouts = 0;
        grouping.restart();
        sync.restart();
        leadingSinceNanos = role.thread().nanoTime();
        log.info(
                "{} is the leader: epoch={} seq={} after={}ms",
                role.parts().own(),
                current.term(),
                role.parts().archive().committed().seq(),
                role.millisSince(current.startedNanos()));
    }

    /** Returns why the promotion or leadership must end, or null if it can continue or was never started. */
    @Nullable
    String reasonToEnd(RoleInputs.Snapshot now) {
        Promotion current = takeover;
        if (current == null) {
            return null;
        }
        Throwable fatal = now.fatal();
        if (fatal != null) {
            return "the Raft log failed: " + fatal.getMessage();
        }
        if (now.leadingTerm() != current.term()) {
            return "leadership of term " + current.term() + " was lost";
        }
        if (!following.compared()) {
            return role.runner().trouble().isEmpty()
                    ? "the engine exited"
                    : role.runner().trouble();
        }
        Throwable captureLost = current.captureLost();
        if (captureLost != null) {
            return "the binlog capture ended: " + captureLost.getMessage();
        }
        if (following.silent() && !handOver.candidates().isEmpty()) {
            return following.silence();
        }
        return current.done() ? null : reasonNotToGoOn(current);
    }

    /** Returns why a node with a working applier should lead instead, or null. */
    private @Nullable String reasonToYield() {
        return following.stalled()
                        && handOver.candidates().stream()
                                .anyMatch(other -> LeaderChoice.isReady(
                                        other, role.parts().peers().get()))
                ? following.stall()
                : null;
    }

    private @Nullable String reasonNotToGoOn(Promotion current) {
        if (following.stopped() != null && !current.stoppedFollowing()) {
            return "the applier stopped: " + following.stopped();
        }
        if (!current.stoppedFollowing() && reasonToYield() != null) {
            return reasonToYield();
        }
        long index = role.parts().archive().committed().logIndex();
        if (current.next() == Promotion.Step.AWAIT_CAPTURED
                && index != capturedIndex) { // A large backlog is making progress, so restart the timeout.
            capturedIndex = index;
            openingSinceNanos = role.thread().nanoTime();
            role.thread().schedule(openLimit(), role.wake());
        }
        return isLate(current) ? "not writable after " + limit(current).toMillis() + "ms, at " + current.next() : null;
    }

    private boolean isLate(Promotion current) {
        long since = current.stoppedFollowing() ? openingSinceNanos : current.startedNanos();
        return role.thread().nanoTime() - since >= limit(current).toNanos();
    }

    private Duration limit(Promotion current) {
        return current.stoppedFollowing() ? openLimit() : role.settings().takeover();
    }

    /**
     * Returns the timeout for becoming writable. It doubles after each expiry, so that a slow machine can still lead.
     */
    private Duration openLimit() {
        return role.settings().open().multipliedBy(1L << Math.min(openTimeouts, MAX_DOUBLINGS));
    }

    /**
     * Demotes this node. Fences writes first, then prepares the engine to follow again. Kills the engine if commits are
     * stuck in it.
     */
    void end(RoleInputs.Snapshot now, String reason) {
        Promotion former = takeover;
        if (former == null) {
            return;
        }
        if (!former.done() && former.stoppedFollowing() && isLate(former)) {
            openTimeouts++;
        }
        takeover = null;
        role.trouble().is(reason);
        handOver.over(now, reason);
        role.publish().run();
        log.info("{} is no longer the leader: term={} {}", role.parts().own(), former.term(), reason);
        rebuild.requestIfDiverged(former.captureLost());
        if (now.leadingTerm() == former.term()) {
            following.aheadInVain();
            long retryAtNanos = role.thread().nanoTime() + GIVE_AWAY.toNanos();
            lastFailure = new Failure(former.term(), retryAtNanos, role.runner().generation());
            boolean engineEnded = !role.runner().ready() || former.captureLost() != null || following.silent();
            Duration led = Duration.ofNanos(former.done() ? role.thread().nanoTime() - leadingSinceNanos : 0);
            handOver.failed(led, engineEnded);
            if (engineEnded) {
                handOver.giveAwayWithoutEngine(now, reason);
            } else {
                handOver.giveAway(now, reason);
            }
        }
        former.closeCapture();
        if (!following.compared() || !former.stoppedFollowing()) {
            return; // The engine has exited, or it never stopped following.
        }
        following.interrupted();
        if (following.silent() || !makeReadOnly(former)) {
            role.runner().kill();
        }
    }

    /**
     * Makes the engine read-only. Returns false if that fails, or if commits are waiting that will never be
     * acknowledged.
     */
    private boolean makeReadOnly(Promotion former) {
        try {
            Engine engine = role.runner().engine();
            if (former.opened() && !engine.closeForWrites(role.settings().close())) {
                log.info(
                        "{}: commits are stuck in the engine; killing the engine to discard them",
                        role.parts().own());
                return false;
            }
            engine.prepare();
            return true;
        } catch (EngineException e) {
            log.warn(
                    "{}: the engine did not become read-only; killing it: {}",
                    role.parts().own(),
                    FailureText.of(e));
            return false;
        }
    }

    /** Stops acknowledging commits, because the node is shutting down. */
    void drop() {
        Promotion current = takeover;
        takeover = null;
        if (current != null) {
            current.closeCapture();
        }
    }

    /**
     * Tunes group commit and durability for the current writers. Called periodically, after the engine has responded.
     */
    void look() {
        Promotion current = takeover;
        if (current != null && current.done() && role.runner().ready()) {
            Engine engine = role.runner().engine();
            grouping.look(role.parts().clients().writers(), engine);
            sync.look(engine, Duration.ofNanos(role.thread().nanoTime() - leadingSinceNanos));
        }
    }
}
