package io.shareddb.api.admin.check;

import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.engine.check.ConsistentRead;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The state of one node during one round of a self-check. The steps run on a dedicated worker thread. Thread-safe. */
final class CheckSession implements AutoCloseable {
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(60);
    private static final int POLL_MILLIS = 200;

    private final String id;
    private final CheckedEngine engine;
    private final ManagementService service;
    private final @Nullable NodeId leader;
    private final ExecutorService worker;
    private volatile long lastRequestNanos = System.nanoTime();
    private volatile @Nullable ConsistentRead consistentRead;
    private int lastStepNumber; // Guarded by this.
    private Future<Object> result = new CompletableFuture<>(); // Guarded by this.

    CheckSession(String id, CheckedEngine engine, ManagementService service) {
        this.id = id;
        this.engine = engine;
        this.service = service;
        this.leader = service.status().leader();
        this.worker = Executors.newSingleThreadExecutor(
                DaemonThreads.factory(service.member().name() + "-check"));
    }

    String id() {
        return id;
    }

    CheckedEngine engine() {
        return engine;
    }

    ConsistentRead consistentRead() {
        ConsistentRead connected = consistentRead;
        if (connected == null) {
            throw new OperationException("the node has lost its part of this self-check, possibly by a restart");
        }
        return connected;
    }

    ConsistentRead connect() throws IOException {
        ConsistentRead opened = engine.checksummer().connect();
        consistentRead = opened;
        if (worker.isShutdown()) {
            opened.close();
        }
        return opened;
    }

    /** Starts {@code step} unless this step number was already submitted, and returns the result of the latest step. */
    synchronized Future<Object> submit(int stepNumber, Step step) {
        if (stepNumber > lastStepNumber) {
            lastStepNumber = stepNumber;
            result = worker.submit(() -> step.run(this));
        }
        return result;
    }

    void keepAlive() {
        lastRequestNanos = System.nanoTime();
    }

    /** Returns false if the coordinator has timed out, or if the node's role or leader has changed during the read. */
    boolean isValid() {
        return System.nanoTime() - lastRequestNanos < IDLE_TIMEOUT.toNanos()
                && (consistentRead == null
                        || (isServing()
                                && Objects.equals(leader, service.status().leader())));
    }

    void requireLeader() {
        if (service.status().state() != NodeState.LEADING) {
            throw new OperationException("the node is no longer the leader");
        }
    }

    /** Refuses a verdict that does not refer to the current leader. That also protects the leader from one. */
    void requireFollowerOf(NodeId expected) {
        if (!expected.equals(service.status().leader())
                || expected.equals(service.member().id())) {
            throw new OperationException("the node does not follow " + expected);
        }
    }

    private boolean isServing() {
        NodeStatus status = service.status();
        return status.state() == NodeState.FOLLOWING || status.state() == NodeState.LEADING || status.isQuarantined();
    }

    void yieldToWaiters() {
        Optional.ofNullable(consistentRead).ifPresent(ConsistentRead::yieldToWaiters);
    }

    /**
     * Reseeds this node from one of {@code donors}. The call continues even if the session is closed, because the donor
     * restriction must hold even if the coordinator fails.
     */
    void reseed(Set<String> donors) throws InterruptedException, ExecutionException, TimeoutException {
        engine.restrictDonors().accept(donors);
        try {
            service.reseed("the self-check found that the node's data differs")
                    .toCompletableFuture()
                    .get(IDLE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            while (!isServing()) {
                NodeStatus status = service.status();
                if (Set.of(NodeState.STOPPED, NodeState.FAILED, NodeState.DRAINING)
                        .contains(status.state())) {
                    throw new OperationException("the node is " + status.state() + ": " + status.reason());
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        } finally {
            engine.restrictDonors().accept(Set.of());
        }
    }

    @Override
    public void close() {
        worker.shutdown(); // Do not interrupt the worker: it may be reading the Raft log.
        engine.checksummer().resume();
        Optional.ofNullable(consistentRead).ifPresent(ConsistentRead::close);
    }
}
