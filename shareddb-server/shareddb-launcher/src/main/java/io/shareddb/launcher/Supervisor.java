package io.shareddb.launcher;

import io.shareddb.launcher.ClusterPlan.NodePlan;
import io.shareddb.launcher.terminal.Terminal;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Restarts operators that exit. The delay doubles from 1 s up to 30 s, and is reset after a minute of uptime.
 * Thread-safe: one thread handles all process events. */
final class Supervisor {
    private static final Duration MAX_RESTART_DELAY = Duration.ofSeconds(30);
    private static final Duration STABLE_UPTIME = Duration.ofMinutes(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    private final List<OperatorProcess> operators;
    private final Terminal terminal;
    private final NodeProbe probe;
    private final ScheduledExecutorService executor =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("supervisor"));
    private final Map<OperatorProcess, Run> runs = new HashMap<>(); // Accessed by the supervisor thread only.
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile boolean stopping;
    private volatile boolean rebuildFailed;

    /**
     * The current run of an operator.
     *
     * @param startedNanos the start time according to {@link System#nanoTime}
     * @param failures the number of consecutive runs that exited early
     */
    private record Run(long startedNanos, int failures) {}

    Supervisor(List<OperatorProcess> operators, Terminal terminal, NodeProbe probe) {
        this.operators = List.copyOf(operators);
        this.terminal = terminal;
        this.probe = probe;
    }

    void start() {
        executor.execute(() -> operators.forEach(operator -> start(operator, 0)));
    }

    private void start(OperatorProcess operator, int failures) {
        if (stopping) {
            return;
        }
        runs.put(operator, new Run(System.nanoTime(), failures));
        try {
            var _ = operator.start().thenAcceptAsync(code -> onExit(operator, code), executor);
            if (failures > 0) {
                terminal.printTimestamped(operator.node().name() + ": operator restarted (pid " + operator.pid() + ")");
            }
        } catch (IOException e) {
            terminal.printTimestamped(operator.node().name() + ": cannot start the operator: " + FailureText.of(e));
            scheduleRestart(operator);
        }
    }

    private void onExit(OperatorProcess operator, int code) {
        if (!stopping) {
            terminal.printTimestamped(operator.node().name() + ": operator exited (" + describeExit(code) + "); see "
                    + operator.node().layout().operatorLog());
            Optional<String> error = operator.lastError();
            error.ifPresent(text -> terminal.printTimestamped(operator.node().name() + ": " + text));
            if (error.isPresent() && Files.exists(operator.node().layout().rebuild())) {
                rebuildFailed = true; // The node has tried every backup, which can take hours.
                return;
            }
            scheduleRestart(operator);
        }
    }

    private void scheduleRestart(OperatorProcess operator) {
        Run run = runs.getOrDefault(operator, new Run(System.nanoTime(), 0));
        boolean wasStable = System.nanoTime() - run.startedNanos() > STABLE_UPTIME.toNanos();
        int failures = wasStable ? 1 : run.failures() + 1;
        long delaySeconds = Math.min(MAX_RESTART_DELAY.toSeconds(), 1L << Math.min(failures - 1, 10));
        terminal.printTimestamped(operator.node().name() + ": restarting in " + delaySeconds + " s");
        var _ = executor.schedule(() -> start(operator, failures), delaySeconds, TimeUnit.SECONDS);
    }

    private static String describeExit(int code) {
        return code > 128 ? "killed by signal " + (code - 128) : "exit code " + code;
    }

    boolean hasFailedRebuild() {
        return rebuildFailed;
    }

    /** Returns whether any operator has exited early at least {@code attempts} times in a row. */
    boolean isCrashLooping(int attempts) throws InterruptedException {
        try {
            return executor.submit(() -> runs.values().stream().anyMatch(run -> run.failures() >= attempts))
                    .get();
        } catch (ExecutionException | RejectedExecutionException e) {
            return false; // The supervisor is stopping.
        }
    }

    /**
     * Stops the followers in parallel, and then the leader. Blocks until no process of the cluster is running.
     * Idempotent.
     */
    void stop() throws InterruptedException {
        boolean isFirstCall;
        synchronized (this) {
            isFirstCall = !stopping;
            stopping = true;
        }
        if (!isFirstCall) {
            stopped.await();
            return;
        }
        try {
            Optional<OperatorProcess> leader = findLeader();
            List<OperatorProcess> followers = new ArrayList<>(operators);
            leader.ifPresent(followers::remove);
            stopAll(followers);
            stopAll(leader.map(List::of).orElse(List.of()));
        } finally {
            executor.shutdownNow();
            stopped.countDown();
        }
    }

    private static void stopAll(List<OperatorProcess> operators) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (OperatorProcess operator : operators) {
            Thread stopper = new Thread(
                    () -> {
                        try {
                            operator.stop(STOP_TIMEOUT);
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                        }
                    },
                    "stop-" + operator.node().name());
            stopper.start();
            threads.add(stopper);
        }
        for (Thread stopper : threads) {
            stopper.join();
        }
    }

    private Optional<OperatorProcess> findLeader() throws InterruptedException {
        for (OperatorProcess operator : operators) {
            NodePlan node = operator.node();
            if (operator.isAlive() && probe.respondsOk(node.url(), "/primary")) {
                return Optional.of(operator);
            }
        }
        return Optional.empty();
    }
}
