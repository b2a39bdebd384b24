package io.shareddb.api.admin.operation;

import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.PeerException;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.Estimate;
import io.shareddb.log.io.FailureText;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs this node's operations and retains the most recently finished ones. Thread-safe. */
public final class OperationRegistry implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OperationRegistry.class);
    private static final int MAX_RUNNING = 16;
    private static final int MAX_RETAINED = 200;

    private final Clock clock;
    private final SecureRandom random = new SecureRandom();
    private final ExecutorService executor;
    private final AtomicLong startCount = new AtomicLong();
    private final List<Consumer<Operation>> listeners = new CopyOnWriteArrayList<>();
    private final Map<String, Run> runs = new LinkedHashMap<>(); // guarded by this, oldest first
    private final AtomicReference<@Nullable Operation> lastShared = new AtomicReference<>();
    private volatile Optional<SharedOperation> shared = Optional.empty();

    /**
     * Creates an empty registry.
     *
     * @param node the node name, used in thread names
     */
    public OperationRegistry(String node, Clock clock) {
        this.clock = clock;
        this.executor = new ThreadPoolExecutor(
                0,
                MAX_RUNNING,
                10,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                DaemonThreads.factory(node + "-operation"));
    }

    /**
     * A request to start an operation.
     *
     * @param kind the machine-readable type
     * @param title a human-readable description
     * @param node the affected node; null if the operation concerns the whole cluster
     * @param by the requesting caller
     * @param key the idempotency key; a caller that repeats a request with the same key gets the existing operation
     * @param requestHash identifies the request that carried the key; null without a key
     */
    public record OperationRequest(
            String kind,
            String title,
            @Nullable String node,
            String by,
            Optional<String> key,
            @Nullable String requestHash) {}

    /** Registers a listener for every change of every operation. The listener must not block. */
    public void addListener(Consumer<Operation> listener) {
        listeners.add(listener);
    }

    /**
     * Starts {@code task} on its own thread, or returns the existing operation if an idempotent request is repeated.
     *
     * @throws ProblemException if too many operations are already running
     */
    public Operation start(OperationRequest request, Task task) {
        Run run;
        synchronized (this) {
            Optional<Run> existing = runs.values().stream()
                    .filter(other -> request.key().isPresent() && other.request.equals(request))
                    .findFirst();
            if (existing.isPresent()) {
                return existing.get().snapshot();
            }
            run = new Run(newId(), request, task, clock.instant());
            evictOldest();
            try {
                run.future = executor.submit(run);
            } catch (RejectedExecutionException e) {
                throw new ProblemException(Problem.busy(MAX_RUNNING + " operations are already running")
                        .withRemedy("Wait for an operation to finish."));
            }
            runs.put(run.id, run);
            startCount.incrementAndGet();
        }
        return run.snapshot();
    }

    /** Returns an ID that is unique in the cluster. */
    public String newId() {
        byte[] id = new byte[6];
        random.nextBytes(id);
        return "op-" + HexFormat.of().formatHex(id);
    }

    /** Adds {@code operation} to the operations that this registry finds and cancels. Call this method at most once. */
    public void share(SharedOperation operation) {
        shared = Optional.of(operation);
    }

    /** Returns the latest shared operation. */
    public Optional<Operation> shared() {
        return shared.flatMap(SharedOperation::current);
    }

    /** Notifies the listeners if the shared operation has changed since the last call. */
    public void pollShared() {
        shared().filter(current -> !current.equals(lastShared.getAndSet(current)))
                .ifPresent(changed -> listeners.forEach(listener -> listener.accept(changed)));
    }

    /** Returns the number of operations that were ever started. Listeners are not notified of a start. */
    public long startCount() {
        return startCount.get();
    }

    private void evictOldest() {
        if (runs.size() >= MAX_RETAINED) {
            runs.values().stream()
                    .filter(run -> !run.snapshot().running())
                    .findFirst()
                    .ifPresent(oldest -> runs.remove(oldest.id));
        }
    }

    /** Returns this node's own retained operations, newest first. */
    public synchronized List<Operation> all() {
        List<Operation> all = new ArrayList<>();
        runs.values().forEach(run -> all.add(run.snapshot()));
        all.sort(Comparator.comparing(Operation::startedAt).reversed());
        return all;
    }

    public Optional<Operation> find(String id) {
        return findRun(id)
                .map(Run::snapshot)
                .or(() -> shared().filter(operation -> operation.id().equals(id)));
    }

    private synchronized Optional<Run> findRun(String id) {
        return Optional.ofNullable(runs.get(id));
    }

    /**
     * Cancels a running operation. A finished operation is left unchanged.
     *
     * @return the operation, or empty if the ID is unknown
     * @throws ProblemException if the operation cannot be cancelled in its current phase
     */
    public Optional<Operation> cancel(String id) {
        findRun(id).ifPresentOrElse(Run::cancel, () -> shared.ifPresent(operation -> operation.cancel(id)));
        return find(id);
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }

    private final class Run implements Runnable, Progress {
        private final String id;
        private final OperationRequest request;
        private final Task task;
        private final Estimate estimate = new Estimate(() -> clock.millis() * 1_000_000); // guarded by this
        private @Nullable Future<?> future; // guarded by the registry until the task has started
        private Operation snapshot; // guarded by this

        Run(String id, OperationRequest request, Task task, Instant startedAt) {
            this.id = id;
            this.request = request;
            this.task = task;

            this.snapshot = new Operation(
                    id,
                    request.kind(),
                    request.title(),
                    request.node(),
                    request.by(),
                    request.key().orElse(null),
                    request.requestHash(),
                    startedAt.toString(),
                    null,
                    Operation.RUNNING,
                    "starting",
                    null,
                    null,
                    true,
                    null,
                    null);
        }

        synchronized Operation snapshot() {
            return snapshot;
        }

        @Override
        public void run() {
            log.info("operation {} started: {} by={}", id, request.title(), request.by());
            try {
                Object result = task.run(this);
                finish(Operation.DONE, result, null);
            } catch (InterruptedException e) {
                finish(Operation.CANCELLED, null, null);
            } catch (ProblemException e) {
                finish(Operation.FAILED, null, e.problem());
            } catch (Exception | Error e) { // The future would swallow an Error.
                finish(Operation.FAILED, null, toProblem(e));
            }
        }

        private Problem toProblem(Throwable e) {
            Throwable cause = e;
            while ((cause instanceof ExecutionException || cause instanceof CompletionException)
                    && cause.getCause() != null) {
                cause = cause.getCause();
            }
            String text = String.valueOf(cause.getMessage());
            if (cause instanceof OperationException) {
                return Problem.conflict(text);
            }
            if (cause instanceof PeerException) {
                return Problem.unavailable(text);
            }
            if (cause instanceof EngineException || executor.isShutdown()) {
                log.warn("operation {} failed: {}", id, FailureText.of(cause));
                return Problem.unavailable(executor.isShutdown() ? "this node is stopping" : text);
            }
            log.error("operation {} failed", id, e);
            return Problem.internal("the operation failed; see this node's log for the cause");
        }

        private void finish(String state, @Nullable Object result, @Nullable Problem problem) {
            log.info("operation {} is {}{}", id, state, problem == null ? "" : ": " + problem.detail());
            update(before -> before.running()
                    ? new Operation(
                            id,
                            before.kind(),
                            before.title(),
                            before.node(),
                            before.by(),
                            before.key(),
                            before.requestHash(),
                            before.startedAt(),
                            clock.instant().toString(),
                            state,
                            problem == null ? state : problem.detail(),
                            state.equals(Operation.DONE) ? Integer.valueOf(100) : before.percent(),
                            null,
                            false,
                            result == null ? null : ClusterJson.mapper().valueToTree(result),
                            problem)
                    : before);
        }

        private void updateProgress(
                String phase, @Nullable Integer percent, @Nullable Integer secondsLeft, boolean cancellable) {
            update(before -> before.running() ? before.withProgress(phase, percent, secondsLeft, cancellable) : before);
        }

        private void update(UnaryOperator<Operation> transition) {
            Operation before;
            Operation after;
            synchronized (this) {
                before = snapshot;
                after = transition.apply(before);
                snapshot = after;
            }
            if (!after.equals(before)) {
                listeners.forEach(listener -> listener.accept(after));
            }
        }

        @Override
        public void phase(String text) {
            Operation current = snapshot();
            updateProgress(text, current.percent(), current.secondsLeft(), current.cancellable());
        }

        @Override
        public void percent(double percent) {
            Operation current = snapshot();
            Integer secondsLeft;
            synchronized (this) {
                secondsLeft = estimate.update(100 - percent)
                        .map(left -> (int) left.toSeconds())
                        .orElse(null);
            }
            updateProgress(
                    current.phase(),
                    Integer.valueOf((int) Math.min(100, Math.max(0, percent))),
                    secondsLeft,
                    current.cancellable());
        }

        @Override
        public void cancellable(boolean cancellable) {
            Operation current = snapshot();
            updateProgress(current.phase(), current.percent(), current.secondsLeft(), cancellable);
        }

        /**
         * Cancels the task. The interrupt is sent under the lock, so no interrupt can arrive after the task has
         * disabled cancellation.
         */
        void cancel() {
            Future<?> taskFuture;
            synchronized (OperationRegistry.this) {
                taskFuture = future;
            }
            synchronized (this) {
                if (!snapshot.running()) {
                    return;
                }
                if (!snapshot.cancellable()) {
                    throw new ProblemException(Problem.conflict(
                            request.title() + " cannot be cancelled in this phase: " + snapshot.phase()));
                }
                if (taskFuture != null) {
                    taskFuture.cancel(true);
                }
            }
            finish(Operation.CANCELLED, null, null);
        }
    }

    /** The work of an operation. */
    @FunctionalInterface
    public interface Task {
        /**
         * Performs the work on a dedicated thread, which is interrupted if the operation is cancelled.
         *
         * @return the result, which is serialized as JSON; null if there is none
         * @throws io.shareddb.engine.admin.ProblemException to report the cause of a failure
         */
        @Nullable
        Object run(Progress progress) throws Exception;
    }
}
