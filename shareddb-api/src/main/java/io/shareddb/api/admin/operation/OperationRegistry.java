package io.shareddb.api.admin.operation;

import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.PeerException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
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
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs this node's operations and retains the most recently finished ones. Thread-safe. */
public final class OperationRegistry implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OperationRegistry.class);
    private static final int MAX_RUNNING = 16;
    private static final int MAX_KEPT = 200;

    private final Clock clock;
    private final SecureRandom random = new SecureRandom();
    private final ExecutorService threads;
    private final List<Consumer<Operation>> listeners = new CopyOnWriteArrayList<>();
    private final Map<String, Run> runs = new LinkedHashMap<>(); // guarded by this, oldest first

    /**
     * Creates an empty registry.
     *
     * @param node the node name, used in thread names
     */
    public OperationRegistry(String node, Clock clock) {
        this.clock = clock;
        this.threads = new ThreadPoolExecutor(0, MAX_RUNNING, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
            Thread thread = new Thread(task, node + "-operation");
            thread.setDaemon(true);
            return thread;
        });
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
    public record Order(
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
    public Operation start(Order order, Task task) {
        Run run;
        synchronized (this) {
            Optional<Run> before = runs.values().stream()
                    .filter(other -> order.key().isPresent() && other.order.equals(order))
                    .findFirst();
            if (before.isPresent()) {
                return before.get().now();
            }
            byte[] id = new byte[6];
            random.nextBytes(id);
            run = new Run("op-" + HexFormat.of().formatHex(id), order, task, clock.instant());
            forgetOldest();
            try {
                run.thread = threads.submit(run);
            } catch (RejectedExecutionException e) {
                throw new ProblemException(Problem.busy(MAX_RUNNING + " operations are already running")
                        .withRemedy("Wait for an operation to finish."));
            }
            runs.put(run.id, run);
        }
        return run.now();
    }

    private void forgetOldest() {
        if (runs.size() >= MAX_KEPT) {
            runs.values().stream()
                    .filter(run -> !run.now().running())
                    .findFirst()
                    .ifPresent(oldest -> runs.remove(oldest.id));
        }
    }

    /** Returns all retained operations, newest first. */
    public synchronized List<Operation> all() {
        List<Operation> all = new ArrayList<>();
        runs.values().forEach(run -> all.add(run.now()));
        all.sort(Comparator.comparing(Operation::startedAt).reversed());
        return all;
    }

    public synchronized Optional<Operation> find(String id) {
        return Optional.ofNullable(runs.get(id)).map(Run::now);
    }

    /**
     * Cancels a running operation. A finished operation is left unchanged.
     *
     * @return the operation, or empty if the ID is unknown
     * @throws ProblemException if the operation cannot be cancelled in its current phase
     */
    public Optional<Operation> cancel(String id) {
        Run run;
        synchronized (this) {
            run = runs.get(id);
        }
        if (run == null) {
            return Optional.empty();
        }
        run.cancel();
        return Optional.of(run.now());
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    private final class Run implements Runnable, Progress {
        private final String id;
        private final Order order;
        private final Task task;
        private final Instant started;
        private java.util.concurrent.@Nullable Future<?> thread; // guarded by the registry until the task has started
        private Operation now; // guarded by this

        Run(String id, Order order, Task task, Instant started) {
            this.id = id;
            this.order = order;
            this.task = task;
            this.started = started;
            this.now = new Operation(
                    id,
                    order.kind(),
                    order.title(),
                    order.node(),
                    order.by(),
                    order.key().orElse(null),
                    order.requestHash(),
                    started.toString(),
                    null,
                    Operation.RUNNING,
                    "starting",
                    null,
                    null,
                    true,
                    null,
                    null);
        }

        synchronized Operation now() {
            return now;
        }

        @Override
        public void run() {
            log.info("operation {} started: {} by={}", id, order.title(), order.by());
            try {
                Object result = task.run(this);
                end(Operation.DONE, result, null);
            } catch (InterruptedException e) {
                end(Operation.CANCELLED, null, null);
            } catch (ProblemException e) {
                end(Operation.FAILED, null, e.problem());
            } catch (Exception | Error e) { // The future would swallow an Error.
                end(Operation.FAILED, null, problem(e));
            }
        }

        private Problem problem(Throwable e) {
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
            log.error("operation {} failed", id, e);
            return Problem.internal("the operation failed; see this node's log for the cause");
        }

        private void end(String state, @Nullable Object result, @Nullable Problem problem) {
            log.info("operation {} is {}{}", id, state, problem == null ? "" : ": " + problem.detail());
            change(before -> before.running()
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

        private void running(String phase, @Nullable Integer percent, @Nullable Integer secondsLeft, boolean stops) {
            change(before -> before.running()
                    ? new Operation(
                            id,
                            before.kind(),
                            before.title(),
                            before.node(),
                            before.by(),
                            before.key(),
                            before.requestHash(),
                            before.startedAt(),
                            null,
                            before.state(),
                            phase,
                            percent,
                            secondsLeft,
                            stops,
                            null,
                            null)
                    : before);
        }

        private void change(java.util.function.UnaryOperator<Operation> step) {
            Operation before;
            Operation after;
            synchronized (this) {
                before = now;
                after = step.apply(before);
                now = after;
            }
            if (!after.equals(before)) {
                listeners.forEach(listener -> listener.accept(after));
            }
        }

        @Override
        public void phase(String text) {
            Operation known = now();
            running(text, known.percent(), known.secondsLeft(), known.cancellable());
        }

        @Override
        public void percent(double done) {
            Operation known = now();
            double elapsed = Duration.between(started, clock.instant()).toMillis() / 1000.0;
            Integer left = done < 1 ? null : Integer.valueOf((int) Math.ceil(elapsed * (100 - done) / done));
            running(known.phase(), Integer.valueOf((int) Math.min(100, Math.max(0, done))), left, known.cancellable());
        }

        @Override
        public void cancellable(boolean can) {
            Operation known = now();
            running(known.phase(), known.percent(), known.secondsLeft(), can);
        }

        /**
         * Cancels the task. The interrupt is sent under the lock, so a task that has disabled cancellation is either
         * already interrupted or never will be.
         */
        void cancel() {
            java.util.concurrent.Future<?> running;
            synchronized (OperationRegistry.this) {
                running = thread;
            }
            synchronized (this) {
                if (!now.running()) {
                    return;
                }
                if (!now.cancellable()) {
                    throw new ProblemException(
                            Problem.conflict(order.title() + " cannot be cancelled in this phase: " + now.phase()));
                }
                if (running != null) {
                    running.cancel(true);
                }
            }
            end(Operation.CANCELLED, null, null);
        }
    }
}
