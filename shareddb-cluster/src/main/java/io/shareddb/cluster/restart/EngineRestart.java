package io.shareddb.cluster.restart;

import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.role.Clients;
import io.shareddb.engine.role.Clients.Work;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Stops a node's engine once its clients have finished their work there. The role then starts the engine as usual.
 * Role thread only, except as noted.
 *
 * <p>A follower first passes new reads to the leader. A leader without a successor holds new work instead.
 */
public final class EngineRestart {
    /** The longest wait of a follower for running reads, which delays no client. */
    static final Duration READ_TIMEOUT = Duration.ofMinutes(5);

    /** A cursor can be endless, and its client must be prepared to resume it. */
    private static final Duration CURSOR_TIMEOUT = Duration.ofSeconds(30);

    /** A client is idle between two parts of a result, so a single quiet poll proves too little. */
    private static final Duration QUIET_PERIOD = Duration.ofSeconds(1);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** The role whose engine restarts. Role thread only. */
    public interface Host {
        /** Returns whether the engine runs, and the node is a writable leader or else no leader at all. */
        boolean isServing(boolean asLeader);

        /** Publishes the role's view, which depends on {@link #isVacating} and {@link #isHolding}. */
        void publish();

        /** Stops the engine gracefully, and calls {@code onStopped} on the role thread. */
        void stopEngine(Runnable onStopped);
    }

    /** The result of an attempt. */
    public enum Outcome {
        /** The engine has stopped, and the role starts it again. */
        STOPPED,
        /** The attempt was cancelled, or the node's role has changed. The engine was left alone. */
        ABANDONED
    }

    private record Attempt(boolean asLeader, boolean force, CompletableFuture<Outcome> outcome) {}

    private final EngineProcess process;
    private final Clients clients;
    private final RoleExecutor executor;
    private final Duration switchoverWait;
    private final Host host;

    private @Nullable Attempt draining; // The attempt that waits for clients.
    private @Nullable Object succession; // Identifies the current preparation for a promotion.
    private long sinceNanos;
    private long lastBusyNanos;
    private volatile boolean abandoned;
    private volatile boolean vacated;
    private volatile String awaited = "";

    public EngineRestart(
            EngineProcess process, Clients clients, RoleExecutor executor, Duration switchoverWait, Host host) {
        this.process = process;
        this.clients = clients;
        this.executor = executor;
        this.switchoverWait = switchoverWait;
        this.host = host;
    }

    /** Returns whether this follower's engine takes no new reads. */
    public boolean isVacating() {
        return succession != null || (draining != null && !draining.asLeader());
    }

    /** Returns whether this leader holds new client work. */
    public boolean isHolding() {
        return draining != null && draining.asLeader();
    }

    /** Returns the process. Thread-safe. */
    EngineProcess process() {
        return process;
    }

    /** Describes the oldest client work that delays the stop, or returns an empty string. Thread-safe. */
    String awaited() {
        return awaited;
    }

    /**
     * Starts an attempt. Thread-safe; one attempt at a time.
     *
     * @param asLeader whether the node is expected to be the leader
     * @param force whether to abort the work that outlasts {@code SWITCHOVER_WAIT}
     * @return a future that fails if the engine must keep running
     */
    CompletableFuture<Outcome> request(boolean asLeader, boolean force) {
        Attempt attempt = new Attempt(asLeader, force, new CompletableFuture<>());
        abandoned = false;
        executor.runBlocking(Executors.callable(process::locateProgram), (_, failure) -> {
            if (failure != null) {
                attempt.outcome().completeExceptionally(failure);
            } else if (isWanted(attempt)) {
                draining = attempt;
                sinceNanos = executor.nanoTime();
                lastBusyNanos = sinceNanos;
                host.publish();
                poll(attempt);
            } else {
                attempt.outcome().complete(Outcome.ABANDONED);
            }
        });
        return attempt.outcome();
    }

    /**
     * Starts or ends the preparation for a promotion, which would end the transactions on this follower's engine. The
     * engine takes no new reads meanwhile. Thread-safe.
     */
    void prepareSuccession(boolean enabled) {
        executor.execute(() -> {
            Object preparation = new Object();
            succession = enabled ? preparation : null;
            vacated = false;
            host.publish();
            if (enabled) {
                awaitVacated(preparation);
            }
        });
    }

    private void awaitVacated(Object preparation) {
        clients.unfinishedReads()
                .thenAccept(work -> executor.execute(() -> {
                    if (preparation.equals(succession)) {
                        vacated = work.stream().allMatch(item -> item.kind() == Work.Kind.CURSOR);
                        if (!vacated) {
                            executor.schedule(POLL_INTERVAL, () -> awaitVacated(preparation));
                        }
                    }
                }));
    }

    /** Returns whether the preparation for a promotion is complete. Thread-safe. */
    boolean isVacated() {
        return vacated;
    }

    /** Ends the current attempt, unless its engine is already stopping. Thread-safe. */
    void abandon() {
        abandoned = true;
    }

    private boolean isWanted(Attempt attempt) {
        return !abandoned && host.isServing(attempt.asLeader());
    }

    private void poll(Attempt attempt) {
        CompletionStage<List<Work>> poll = attempt.asLeader() ? clients.unfinishedWork() : clients.unfinishedReads();
        poll.whenComplete((work, _) -> executor.execute(() -> advance(attempt, work)));
    }

    /** Takes the next step. {@code work} is null if the proxy did not answer, which happens when it closes. */
    private void advance(Attempt attempt, @Nullable List<Work> work) {
        if (work == null || !isWanted(attempt)) {
            finish(attempt);
            attempt.outcome().complete(Outcome.ABANDONED);
            return;
        }
        Optional<Work> oldest = work.stream().filter(this::isWorthAwaiting).max(Comparator.comparing(Work::age));
        awaited = oldest.map(item -> item.description() + " for " + item.age().toSeconds() + " s")
                .orElse("");
        if (oldest.isPresent()) {
            lastBusyNanos = executor.nanoTime();
        }
        boolean quiet = oldest.isEmpty() && (attempt.asLeader() || hasElapsed(QUIET_PERIOD, lastBusyNanos));
        if (quiet || (attempt.force() && hasElapsed(switchoverWait, sinceNanos))) {
            host.stopEngine(() -> attempt.outcome().complete(Outcome.STOPPED));
            finish(attempt);
        } else if (oldest.isPresent() && hasElapsed(attempt.asLeader() ? switchoverWait : READ_TIMEOUT, sinceNanos)) {
            String reason = "clients did not finish their work: " + awaited
                    + ". End that session, or use --force to abort its work";
            finish(attempt);
            attempt.outcome().completeExceptionally(new OperationException(reason));
        } else {
            executor.schedule(POLL_INTERVAL, () -> poll(attempt));
        }
    }

    private boolean isWorthAwaiting(Work work) {
        return switch (work.kind()) {
            case STATEMENT, TRANSACTION -> true;
            case LOCK -> !hasElapsed(switchoverWait, sinceNanos);
            case CURSOR -> !hasElapsed(CURSOR_TIMEOUT, sinceNanos);
        };
    }

    private boolean hasElapsed(Duration duration, long startNanos) {
        return executor.nanoTime() - startNanos >= duration.toNanos();
    }

    private void finish(Attempt attempt) {
        if (attempt.equals(draining)) {
            draining = null;
            awaited = "";
            host.publish();
        }
    }
}
