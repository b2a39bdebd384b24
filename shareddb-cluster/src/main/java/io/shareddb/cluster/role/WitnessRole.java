package io.shareddb.cluster.role;

import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatusSource;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.loop.BackOff;
import io.shareddb.cluster.role.loop.Lifecycle;
import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.cluster.role.loop.RoleInputs;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.RemovedException;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.archive.LeadershipListener;
import io.shareddb.log.archive.TransactionArchive;
import io.shareddb.log.io.FailureText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The role of a node without an engine, which only stores the Raft log and votes. A witness can be elected, because it
 * may be the only node with the newest entries. It then brings the other nodes up to date and immediately transfers
 * leadership to one of them. Thread-safe.
 *
 * <p>Like {@link NodeRole}, this class runs a control loop on one thread. Each pass reads the current inputs and takes
 * one step.
 */
public final class WitnessRole implements Role, NodeStatusSource {
    private static final Logger log = LoggerFactory.getLogger(WitnessRole.class);

    /** The number of leadership transfer attempts after which a planned stop proceeds anyway. */
    private static final int TRIES_TO_LEAVE = 3;

    /**
     * The collaborators of a witness.
     *
     * @param own the id of this node
     * @param log the Raft log, not yet started
     * @param startLog starts the log with the archive as its listener; blocks
     * @param archive the committed transaction history
     * @param peers supplies the last known status of the other members
     */
    public record Parts(
            NodeId own,
            ReplicatedLog log,
            Runnable startLog,
            TransactionArchive archive,
            Supplier<List<PeerStatus>> peers) {}

    private final Parts parts;
    private final RoleSettings settings;
    private final RoleExecutor thread;
    private final StaleReadPolicy withoutLeader;
    private final RoleInputs inputs;
    private final RolePublisher publisher;
    private final BackOff transfers;
    private final AtomicBoolean queued = new AtomicBoolean();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    // Role thread only.
    private Lifecycle lifecycle = Lifecycle.NEW;
    private boolean transferring;
    private boolean looksAgain;
    private int tries;

    /**
     * Creates the role, which stays inactive until {@link #start} is called.
     *
     * @param thread the executor, which this role owns from now on
     */
    public WitnessRole(Parts parts, RoleSettings settings, RoleExecutor thread, StaleReadPolicy withoutLeader) {
        this.parts = parts;
        this.settings = settings;
        this.thread = thread;
        this.withoutLeader = withoutLeader;
        this.inputs = new RoleInputs(this::wake);
        this.publisher = new RolePublisher(parts.own().value());
        this.transfers = new BackOff(thread, settings.firstBackOff(), settings.maxBackOff());
    }

    @Override
    public void start() {
        thread.execute(() -> {
            try {
                parts.startLog().run();
            } catch (RuntimeException e) {
                log.error("{}: the Raft log failed to start", parts.own(), e);
                inputs.onFatal(e);
            }
            lifecycle = Lifecycle.RUNNING;
            turn();
        });
    }

    @Override
    public RoleView view() {
        return publisher.view();
    }

    @Override
    public void addListener(Consumer<RoleView> listener) {
        publisher.add(listener);
    }

    @Override
    public NodeStatus status() {
        RoleView view = view();
        String missing = view.state() == NodeState.FOLLOWING ? withoutLeader.describe() : "";
        return NodeStatus.withoutEngine(
                view.state(),
                view.reason().isEmpty() || missing.isEmpty() ? view.reason() + missing : view.reason() + "; " + missing,
                view.epoch(),
                view.leader().orElse(null),
                parts.archive().committed().seq()); // A witness has no engine, so it never lags.
    }

    @Override
    public LeadershipListener leadership() {
        return inputs;
    }

    @Override
    public CompletionStage<NodeId> handOver(Optional<NodeId> to, boolean insist) {
        return CompletableFuture.failedFuture(new OperationException(
                parts.own() + " is a witness: it transfers leadership automatically if it is elected"));
    }

    @Override
    public void drain(boolean on) {
        inputs.draining(on);
    }

    @Override
    public CompletionStage<Void> stop() {
        inputs.stop();
        return stopped.copy();
    }

    @Override
    public void close() {
        Duration limit = settings.transfer().multipliedBy(TRIES_TO_LEAVE).plus(settings.transfer());
        try {
            stop().toCompletableFuture().get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            log.warn("{} did not stop gracefully within {}ms", parts.own(), limit.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        thread.close();
    }

    private void wake() {
        if (queued.compareAndSet(false, true)) {
            thread.execute(this::turn);
        }
    }

    private void turn() {
        queued.set(false);
        if (lifecycle != Lifecycle.RUNNING) {
            return;
        }
        RoleInputs.Snapshot now = inputs.now();
        if (now.leads() && now.fatal() == null) {
            giveAway(now);
        } else {
            tries = 0;
            transfers.succeeded();
        }
        boolean leaves = now.leads()
                && now.fatal() == null
                && tries < TRIES_TO_LEAVE
                && !candidates().isEmpty();
        if (now.stopping() && !leaves) {
            lifecycle = Lifecycle.STOPPED;
            stopped.complete(null);
        }
        publisher.publish(derive(now));
        if (cutOff(now) && lifecycle == Lifecycle.RUNNING && !looksAgain) {
            looksAgain = true;
            thread.schedule(settings.poll(), this::lookAgain);
        }
    }

    /** Checks the state again, because a node with the missing log entries may have returned. */
    private void lookAgain() {
        looksAgain = false;
        turn();
    }

    private boolean cutOff(RoleInputs.Snapshot now) {
        return now.cutOff(parts.log());
    }

    private List<NodeId> candidates() {
        return LeaderChoice.candidates(
                parts.own(), parts.log().state(), parts.peers().get());
    }

    /**
     * Transfers leadership. Successive calls try the candidates in order of preference until one becomes the leader.
     */
    private void giveAway(RoleInputs.Snapshot now) {
        if (transferring || !transfers.due(this::wake)) {
            return;
        }
        List<NodeId> candidates = candidates();
        if (candidates.isEmpty()) {
            transfers.failed();
            transfers.due(this::wake);
            return;
        }
        NodeId to = candidates.get(tries++ % candidates.size());
        log.info("{} transfers leadership to {}: term={}, because it is a witness", parts.own(), to, now.leadingTerm());
        transferring = true;
        parts.log()
                .transferLeadership(to, settings.transfer())
                .whenComplete((unused, failure) -> thread.execute(() -> transferred(to, failure)));
    }

    private void transferred(NodeId to, @Nullable Throwable failure) {
        transferring = false;
        // Back off even after a success, so that the loss of leadership is reported before the next attempt.
        transfers.failed();
        if (failure != null) {
            log.info("{} did not take leadership: {}", to, FailureText.of(failure));
        }
        wake();
    }

    private RoleView derive(RoleInputs.Snapshot now) {
        Throwable fatal = now.fatal();
        NodeState state = state(now);
        String reason = fatal != null
                ? (fatal instanceof RemovedException ? "" : "the Raft log failed: ") + fatal.getMessage()
                : state == NodeState.STARTING
                        ? RoleInputs.CUT_OFF
                        : now.leads() ? "elected without an engine; transferring leadership" : "";
        long epoch = now.leader().isPresent() ? now.term() : 0;
        return new RoleView(state, reason, epoch, now.leader(), false, false, false);
    }

    private NodeState state(RoleInputs.Snapshot now) {
        if (lifecycle == Lifecycle.STOPPED) {
            return NodeState.STOPPED;
        }
        if (now.fatal() != null) {
            return NodeState.FAILED;
        }
        if (now.stopping()) {
            return NodeState.DRAINING;
        }
        return cutOff(now) ? NodeState.STARTING : NodeState.FOLLOWING;
    }
}
