package io.shareddb.cluster.simulation;

import io.shareddb.cluster.role.NodeRole;
import io.shareddb.engine.role.Clients;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.position.TransactionId;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A simulated proxy on the leader, together with its clients. A session executes a write, may idle inside its
 * transaction, and commits.
 *
 * <p>Results follow the real proxy's rule: an OK is forwarded once its GTID is committed in the log. If the epoch ends
 * first, the log determines the outcome.
 */
final class ModelProxy implements Clients {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final int MAX_POLLS = 250;

    private enum Phase {
        EXECUTING,
        IN_TRANSACTION,
        COMMITTING,
        HELD,
        FINISHED
    }

    /** One write of a session. */
    private static final class Write {
        final List<String> keys;
        final boolean explicitTransaction;
        long epoch;
        Phase phase = Phase.EXECUTING;

        Write(List<String> keys, boolean explicitTransaction) {
            this.keys = keys;
            this.explicitTransaction = explicitTransaction;
        }
    }

    private final NodeId node;
    private final ModelEngine engine;
    private final LogHistory history;
    private final Ledger ledger;
    private final SimulatedProcess process;
    private final Random random;
    private final Set<Write> activeWrites = new LinkedHashSet<>();
    private @Nullable NodeRole role;
    private boolean writable;
    private int writers;
    private List<Work> reads = List.of();

    ModelProxy(
            NodeId node,
            ModelEngine engine,
            LogHistory history,
            Ledger ledger,
            SimulatedProcess process,
            Random random) {
        this.node = node;
        this.engine = engine;
        this.history = history;
        this.ledger = ledger;
        this.process = process;
        this.random = random;
    }

    /** Sets the work that clients have on this follower's engine. */
    void reads(List<Work> work) {
        reads = work;
    }

    @Override
    public CompletionStage<List<Work>> unfinishedReads() {
        return CompletableFuture.completedFuture(reads);
    }

    void attach(NodeRole nodeRole) {
        role = nodeRole;
        nodeRole.addListener(this::onRoleChanged);
    }

    /**
     * Starts a write by a client of this node. Returns false, without any effect, if the node does not accept writes
     * now.
     */
    boolean write(List<String> keys) {
        NodeRole current = role;
        if (current == null || !current.view().writable() || current.view().switching()) {
            return false;
        }
        boolean slow = keys.size() > 1;
        Write write = new Write(keys, random.nextInt(3) == 0);
        write.epoch = current.view().epoch();
        activeWrites.add(write);
        writers++;
        process.schedule(SimulatedProcess.micros(50 + random.nextInt(slow ? 100_000 : 2_000)), () -> onExecuted(write));
        return true;
    }

    private void onExecuted(Write write) {
        if (write.phase != Phase.EXECUTING) {
            return;
        }
        if (write.explicitTransaction) {
            write.phase = Phase.IN_TRANSACTION;
            process.schedule(
                    Duration.ofMillis(random.nextInt(random.nextInt(10) == 0 ? 400 : 10)), () -> commit(write));
        } else {
            commit(write);
        }
    }

    private void commit(Write write) {
        if (write.phase == Phase.FINISHED) {
            return;
        }
        write.phase = Phase.COMMITTING;
        engine.commit(write.keys, result -> onCommitResult(write, result));
    }

    /** Handles the engine's response. The session may have been abandoned in the meantime. */
    private void onCommitResult(Write write, ModelEngine.Result result) {
        if (write.phase == Phase.FINISHED || process.isTerminated()) {
            return;
        }
        if (result instanceof ModelEngine.Result.Refused) {
            finish(write);
            ledger.recordRolledBack(write.keys);
        } else if (result instanceof ModelEngine.Result.Lost) {
            finish(write);
            ledger.recordUnknownOutcome();
        } else if (result instanceof ModelEngine.Result.Done done) {
            write.phase = Phase.HELD;
            process.schedule(SimulatedProcess.micros(20), () -> awaitLogCommit(write, done.transactionId()));
        }
    }

    private void awaitLogCommit(Write write, TransactionId transactionId) {
        if (history.isCommitted(transactionId)) {
            acknowledge(write, transactionId);
            return;
        }
        history.whenCommitted(transactionId)
                .thenAccept(committed -> process.schedule(SimulatedProcess.micros(20), () -> {
                    if (committed) {
                        acknowledge(write, transactionId);
                    } else {
                        resolve(write, transactionId, MAX_POLLS);
                    }
                }));
    }

    private void resolve(Write write, TransactionId transactionId, int remainingPolls) {
        long epoch = decidingEpoch(); // Read first, so that a late commit is not mistaken for a rollback.
        if (history.isCommitted(transactionId)) {
            acknowledge(write, transactionId);
        } else if (epoch > write.epoch) {
            finish(write);
            ledger.recordRolledBack(write.keys);
        } else if (remainingPolls == 0) {
            finish(write);
            ledger.recordUnknownOutcome();
        } else {
            process.schedule(POLL_INTERVAL, () -> resolve(write, transactionId, remainingPolls - 1));
        }
    }

    private long decidingEpoch() {
        NodeRole current = role;
        return current == null ? 0 : current.view().decidingEpoch(node, history);
    }

    private void acknowledge(Write write, TransactionId transactionId) {
        if (write.phase != Phase.FINISHED) {
            finish(write);
            ledger.recordAcknowledged(node, write.epoch, transactionId.text(), write.keys);
        }
    }

    private void finish(Write write) {
        write.phase = Phase.FINISHED;
        activeWrites.remove(write);
    }

    /** Abandons the engine connections and their uncommitted writes when the node stops being writable. */
    private void onRoleChanged(RoleView view) {
        boolean fenced = writable && !view.writable();
        writable = view.writable();
        if (!fenced) {
            return;
        }
        for (Write write : List.copyOf(activeWrites)) {
            if (write.phase != Phase.HELD) { // The log determines the outcome of held writes.
                abandon(write);
            }
        }
    }

    /** Abandons a write. It may still commit, because the engine may detect the closed connection too late. */
    private void abandon(Write write) {
        boolean mayCommit =
                write.phase == Phase.COMMITTING || (write.phase == Phase.EXECUTING && !write.explicitTransaction);
        boolean stillCommits = write.phase == Phase.EXECUTING && mayCommit && random.nextBoolean();
        finish(write);
        if (stillCommits) {
            engine.commit(write.keys, result -> {});
        }
        if (mayCommit) {
            ledger.recordUnknownOutcome();
        } else {
            ledger.recordRolledBack(write.keys);
        }
    }

    /** Simulates the termination of the operator process, which closes all engine connections. */
    void terminate() {
        for (Write write : List.copyOf(activeWrites)) {
            if (write.phase == Phase.HELD) {
                finish(write);
                ledger.recordUnknownOutcome();
            } else {
                abandon(write);
            }
        }
    }

    @Override
    public int pollLostStatementCount() {
        return 0;
    }

    @Override
    public int pollWriterCount() {
        int current = writers;
        writers = 0;
        return current;
    }

    @Override
    public CompletionStage<List<Work>> unfinishedWork() {
        CompletableFuture<List<Work>> result = new CompletableFuture<>();
        Work write = new Work("a client has been writing", Duration.ZERO, Work.Kind.STATEMENT);
        process.schedule(
                SimulatedProcess.micros(100), () -> result.complete(Collections.nCopies(activeWrites.size(), write)));
        return result;
    }
}
