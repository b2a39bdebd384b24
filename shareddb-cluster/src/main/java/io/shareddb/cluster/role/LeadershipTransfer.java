package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.cluster.role.reconcile.Adoption;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.role.Clients;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.FailureText;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership to another node. Role thread only, except for the stages that it returns.
 *
 * <p>{@link #giveAway} transfers immediately, for a node that cannot lead. {@link #begin} performs a switchover, during
 * which clients notice only a pause:
 *
 * <pre>
 * NONE → QUIESCING   new client work is held while running work finishes; at most 150 ms
 *          ⇅
 *        PAUSED      some work did not finish; clients continue for 500 ms before the next attempt
 *      → CLOSED      writes are closed; the successor receives the rest of the log and is elected
 *      → GONE        the successor leads, or the transfer failed and this node must leave anyway
 * </pre>
 */
final class LeadershipTransfer {
    private static final Logger log = LoggerFactory.getLogger(LeadershipTransfer.class);
    private static final Duration LOOK = Duration.ofMillis(3);
    private static final Duration ATTEMPT = Duration.ofMillis(150);
    private static final Duration GRACE_OF_TRANSACTIONS = Duration.ofMillis(75);
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final int ATTEMPTS = 5;

    /**
     * After leading this long, a node resets the restart back-off: it has outlasted whatever made its predecessor fail.
     */
    private static final Duration STEADY = Duration.ofSeconds(10);

    /**
     * The initial time that a leader waits for its engine to restart after a short leadership. It grows with each
     * failure.
     */
    private static final Duration RESTART = Duration.ofSeconds(2);

    private static final Duration MAX_RESTART = Duration.ofSeconds(16);

    /** After its engine has been down this long, a leader also transfers to a node whose engine is not ready. */
    private static final Duration LAST_RESORT = Duration.ofSeconds(15);

    private static final Duration LOOK_FOR_READY = Duration.ofMillis(200);

    /**
     * The number of attempts that wait for open transactions. Later attempts let them roll back, and clients can retry
     * them.
     */
    private static final int PATIENT_ATTEMPTS = 3;

    /** The behavior of a switchover that cannot complete smoothly. */
    enum Mode {
        /** Keeps leadership if client activity never pauses. */
        IF_QUIET,
        /** Aborts client work after the last attempt. Keeps leadership only if no other node takes it. */
        INSIST,
        /** Gives up leadership in any case. */
        LEAVE
    }

    private enum Phase {
        NONE,
        QUIESCING,
        PAUSED,
        CLOSED,
        GONE
    }

    private final RoleParts parts;
    private final RoleSettings settings;
    private final RoleExecutor thread;
    private final EngineRunner runner;
    private final Adoption adoption;
    private final Runnable wake;
    private final Runnable publish;
    private final BackOff transfers;
    private final BackOff restarts;
    private long lackingTerm; // The term in which this node leads without an engine.
    private long lackingSinceNanos;
    private boolean lookScheduled;
    private boolean transferring;
    private int transferTries;

    private Phase phase = Phase.NONE;
    private Mode mode = Mode.IF_QUIET;
    private boolean clean = true;
    private int attempt;
    private long phaseSinceNanos;
    private Clients.@Nullable Work work;
    private boolean asking;
    private final ArrayDeque<NodeId> successors = new ArrayDeque<>();
    private CompletableFuture<NodeId> done = new CompletableFuture<>();

    /**
     * Creates an idle instance.
     *
     * @param publish publishes the current role
     */
    LeadershipTransfer(
            RoleParts parts,
            RoleSettings settings,
            RoleExecutor thread,
            EngineRunner runner,
            Adoption adoption,
            Runnable wake,
            Runnable publish) {
        this.parts = parts;
        this.settings = settings;
        this.thread = thread;
        this.runner = runner;
        this.adoption = adoption;
        this.wake = wake;
        this.publish = publish;
        this.transfers = new BackOff(thread, settings.firstBackOff(), settings.maxBackOff());
        this.restarts = new BackOff(thread, RESTART, MAX_RESTART);
    }

    /** Returns whether a transfer request to another node is in flight. */
    boolean transferring() {
        return transferring;
    }

    boolean active() {
        return phase != Phase.NONE;
    }

    /** Returns whether client requests are being held for the switchover. */
    boolean holds() {
        return phase == Phase.QUIESCING || phase == Phase.CLOSED;
    }

    /** Returns whether this node has stopped accepting writes. */
    boolean closed() {
        return phase == Phase.CLOSED || phase == Phase.GONE;
    }

    /** Returns whether the switchover has finished. */
    boolean gone() {
        return phase == Phase.GONE;
    }

    /** Returns whether all client work finished before the engine became read-only. */
    boolean clean() {
        return clean;
    }

    /** Returns whether another node could lead and the back-off since the last failed transfer has elapsed. */
    boolean due() {
        return !candidates().isEmpty() && transfers.due(wake);
    }

    /** Returns the voters that can take over, best first. */
    List<NodeId> candidates() {
        return adoption.mayLead(LeaderChoice.candidates(
                parts.own(), parts.log().state(), parts.peers().get()));
    }

    /** Returns why this node should leave leadership to another candidate, or empty if it may lead. */
    Optional<String> yields(RoleInputs.Snapshot now) {
        if (now.draining() && !candidates().isEmpty()) {
            return Optional.of("the node is drained");
        }
        return LeaderChoice.tooNew(
                runner.info(), parts.own(), parts.log().state(), parts.peers().get());
    }

    /**
     * Records that this node cannot continue as the leader, so that a transfer follows.
     *
     * @param led how long this node accepted writes
     * @param engineEnded whether the engine must be restarted, which takes seconds
     */
    void failed(Duration led, boolean engineEnded) {
        if (led.compareTo(STEADY) >= 0) {
            restarts.succeeded();
        } else if (engineEnded) {
            restarts.failed(); // The next leader's engine would probably fail too.
        }
        transfers.succeeded();
    }

    /** Records that this node has become writable. */
    void leads() {
        lackingTerm = 0;
    }

    /**
     * Steps down because this node's engine is not running, preferring a node whose engine is ready. While there is no
     * such node, restarting the local engine is faster than an election.
     */
    void giveAwayWithoutEngine(RoleInputs.Snapshot now, String reason) {
        if (!now.leads() || transferring || active() || !restarts.due(wake)) {
            return;
        }
        if (lackingTerm != now.leadingTerm()) {
            lackingTerm = now.leadingTerm();
            lackingSinceNanos = thread.nanoTime();
        }
        boolean anybody = thread.nanoTime() - lackingSinceNanos >= LAST_RESORT.toNanos();
        List<NodeId> candidates = candidates().stream()
                .filter(candidate ->
                        anybody || LeaderChoice.isReady(candidate, parts.peers().get()))
                .toList();
        if (!candidates.isEmpty()) {
            giveAway(now, reason, candidates);
        } else if (!lookScheduled) {
            lookScheduled = true;
            thread.schedule(LOOK_FOR_READY, () -> {
                lookScheduled = false;
                wake.run();
            });
        }
    }

    /** Transfers leadership immediately. Failed transfers are retried for as long as this node leads. */
    void giveAway(RoleInputs.Snapshot now, String reason) {
        giveAway(now, reason, candidates());
    }

    private void giveAway(RoleInputs.Snapshot now, String reason, List<NodeId> candidates) {
        if (!now.leads() || transferring || active() || !transfers.due(wake)) {
            return;
        }
        if (candidates.isEmpty()) {
            transfers.failed();
            transfers.due(wake);
            return;
        }
        NodeId to = candidates.get(transferTries++ % candidates.size());
        log.info("{} transfers leadership to {}: term={} {}", parts.own(), to, now.leadingTerm(), reason);
        transfer(to, failure -> {
            if (failure == null) {
                transferTries = 0;
                transfers.succeeded();
            } else {
                transfers.failed();
            }
        });
    }

    private void transfer(NodeId to, Consumer<@Nullable Throwable> told) {
        transferring = true;
        parts.log()
                .transferLeadership(to, settings.transfer())
                .whenComplete((unused, failure) -> thread.execute(() -> {
                    transferring = false;
                    if (failure != null) {
                        log.info("{} did not take leadership: {}", to, FailureText.of(failure));
                    }
                    told.accept(failure);
                    wake.run();
                }));
    }

    /**
     * Starts a switchover, or joins the one in progress.
     *
     * @param wanted the new leader, or empty for the best candidate
     * @param told completed with the new leader, which may differ from {@code wanted} if an election interferes, or
     *     failed with an {@link OperationException}
     */
    void begin(Optional<NodeId> wanted, Mode how, CompletableFuture<NodeId> told) {
        List<NodeId> candidates = candidates();
        if (!active() && wanted.isPresent() && !candidates.contains(wanted.get())) {
            told.completeExceptionally(
                    new OperationException(wanted.get() + " cannot lead now (expected: one of " + candidates + ")"));
            return;
        }
        if (!active()
                && wanted.isPresent()
                && LeaderChoice.lacksRoom(wanted.get(), parts.peers().get())) {
            told.completeExceptionally(new OperationException(wanted.get() + " cannot lead: its disk is not writable"));
            return;
        }
        if (!active() && candidates.isEmpty() && how != Mode.LEAVE) {
            told.completeExceptionally(new OperationException("no other node can lead now"));
            return;
        }
        if (active()) {
            mode = how.compareTo(mode) > 0 ? how : mode;
        } else {
            successors.clear();
            successors.addAll(wanted.map(List::of).orElse(candidates));
            done = new CompletableFuture<>();
            mode = how;
            clean = true;
            attempt = 0;
            quiesce();
        }
        var unused = done.whenComplete((leader, failure) -> {
            if (failure == null) {
                told.complete(leader);
            } else {
                told.completeExceptionally(failure);
            }
        });
    }

    private void enter(Phase next) {
        phase = next;
        phaseSinceNanos = thread.nanoTime();
        publish.run();
    }

    private void quiesce() {
        attempt++;
        work = null;
        enter(Phase.QUIESCING);
        wake.run();
    }

    private boolean hasLasted(Duration limit) {
        return thread.nanoTime() - phaseSinceNanos >= limit.toNanos();
    }

    /**
     * Advances the switchover.
     *
     * @param open whether clients may write to the engine
     */
    void advance(boolean open) {
        if (phase == Phase.PAUSED && hasLasted(PAUSE)) {
            quiesce();
        } else if (phase == Phase.QUIESCING) {
            Clients.Work seen = work;
            work = null;
            if (!open || (seen != null && isQuiet(seen))) {
                close(open);
            } else if (!hasLasted(ATTEMPT)) {
                ask();
            } else if (attempt < ATTEMPTS) {
                enter(Phase.PAUSED);
                thread.schedule(PAUSE, wake);
            } else if (mode != Mode.IF_QUIET) {
                close(true);
            } else {
                fail("client activity did not pause (" + (seen == null ? "unknown" : seen)
                        + "): this node remains the leader");
            }
        }
    }

    private boolean isQuiet(Clients.Work seen) {
        boolean leavesTransactions = attempt > PATIENT_ATTEMPTS && hasLasted(GRACE_OF_TRANSACTIONS);
        return seen.executing() == 0 && (seen.inTransaction() == 0 || leavesTransactions);
    }

    private void ask() {
        if (asking) {
            return;
        }
        asking = true;
        parts.clients()
                .work()
                .whenComplete((seen, failure) -> thread.execute(() -> {
                    asking = false;
                    work = seen;
                    if (seen != null && isQuiet(seen)) {
                        wake.run();
                    } else {
                        thread.schedule(LOOK, wake);
                    }
                }));
    }

    private void close(boolean open) {
        long quiesced = (thread.nanoTime() - phaseSinceNanos) / 1_000_000;
        enter(Phase.CLOSED);
        if (open && runner.ready()) {
            try { // The capture still acknowledges, so pending commits can finish.
                clean = runner.engine().closeForWrites(mode == Mode.LEAVE ? settings.drain() : settings.close());
            } catch (EngineException e) {
                clean = false;
            }
        }
        log.info(
                "{} stopped accepting writes: attempts={} quiesced={}ms closed={}ms clean={}",
                parts.own(),
                attempt,
                quiesced,
                (thread.nanoTime() - phaseSinceNanos) / 1_000_000,
                clean);
        handToNext("no other node can lead now");
    }

    private void handToNext(String problem) {
        NodeId to = successors.poll();
        if (to == null) {
            fail(problem);
            return;
        }
        CompletableFuture<NodeId> asked = done;
        transfer(to, failure -> {
            boolean lost = phase != Phase.CLOSED; // The loss of leadership was reported first.
            if (failure == null) {
                log.info("{} transferred leadership to {}", parts.own(), to);
                if (!lost) {
                    enter(Phase.GONE);
                }
                asked.complete(to);
            } else if (lost) {
                Optional<NodeId> leader = parts.log().state().leader().filter(other -> !other.equals(parts.own()));
                leader.ifPresent(asked::complete);
                asked.completeExceptionally(
                        new OperationException("leadership moved, but not to " + to + ": " + failure.getMessage()));
            } else {
                handToNext(to + " did not take leadership: " + failure.getMessage());
            }
        });
    }

    /** Fails the switchover, because leadership could not be transferred. */
    private void fail(String why) {
        log.warn("{} keeps leadership: {}", parts.own(), why);
        boolean wasClosed = phase == Phase.CLOSED;
        if (mode == Mode.LEAVE) {
            enter(Phase.GONE);
        } else {
            if (wasClosed) {
                reopen();
            }
            enter(Phase.NONE);
            transfers.failed();
        }
        done.completeExceptionally(new OperationException(why));
        wake.run();
    }

    private void reopen() {
        try {
            runner.engine().openForWrites();
        } catch (RuntimeException e) {
            log.warn("{}: cannot make the engine writable again; killing it: {}", parts.own(), FailureText.of(e));
            runner.kill();
        }
    }

    /** Handles the end of this node's leadership, whether planned or not. */
    void over(RoleInputs.Snapshot now, String reason) {
        if (!active()) {
            return;
        }
        phase = Phase.NONE;
        if (transferring) {
            return; // The transfer's callback completes the result.
        }
        Optional<NodeId> leader = now.leader().filter(node -> !node.equals(parts.own()));
        if (leader.isPresent()) {
            done.complete(leader.get());
        } else {
            done.completeExceptionally(new OperationException(reason));
        }
    }
}
