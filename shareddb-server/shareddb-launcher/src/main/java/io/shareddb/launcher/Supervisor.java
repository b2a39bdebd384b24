package io.shareddb.launcher;

import io.shareddb.launcher.ClusterPlan.NodePlan;
import io.shareddb.launcher.terminal.IoErrors;
import io.shareddb.launcher.terminal.Terminal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Restarts operators that exit. The delay doubles from 1 s up to 30 s, and is reset after a minute of uptime.
 * Thread-safe: one thread handles all process events. */
final class Supervisor {
    private static final Duration MAX_PAUSE = Duration.ofSeconds(30);
    private static final Duration STABLE = Duration.ofMinutes(1);
    private static final Duration GRACE = Duration.ofSeconds(20);

    private final List<OperatorProcess> operators;
    private final Terminal terminal;
    private final NodeProbe probe;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread made = new Thread(task, "supervisor");
        made.setDaemon(true);
        return made;
    });
    private final Map<OperatorProcess, Run> runs = new HashMap<>(); // Accessed by the supervisor thread only.
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile boolean stopping;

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
        thread.execute(() -> operators.forEach(operator -> start(operator, 0)));
    }

    private void start(OperatorProcess operator, int failures) {
        if (stopping) {
            return;
        }
        runs.put(operator, new Run(System.nanoTime(), failures));
        try {
            var unused = operator.start().thenAcceptAsync(code -> ended(operator, code), thread);
            if (failures > 0) {
                terminal.event(operator.node().name() + ": operator restarted (pid " + operator.pid() + ")");
            }
        } catch (IOException e) {
            terminal.event(operator.node().name() + ": cannot start the operator: " + IoErrors.describe(e));
            again(operator);
        }
    }

    private void ended(OperatorProcess operator, int code) {
        if (!stopping) {
            terminal.event(operator.node().name() + ": operator exited (" + describe(code) + "); see "
                    + operator.node().layout().operatorLog());
            again(operator);
        }
    }

    private void again(OperatorProcess operator) {
        Run run = runs.getOrDefault(operator, new Run(System.nanoTime(), 0));
        boolean lasted = System.nanoTime() - run.startedNanos() > STABLE.toNanos();
        int failures = lasted ? 1 : run.failures() + 1;
        long seconds = Math.min(MAX_PAUSE.toSeconds(), 1L << Math.min(failures - 1, 10));
        terminal.event(operator.node().name() + ": restarting in " + seconds + " s");
        var unused = thread.schedule(() -> start(operator, failures), seconds, TimeUnit.SECONDS);
    }

    private static String describe(int code) {
        return code > 128 ? "killed by signal " + (code - 128) : "exit code " + code;
    }

    /** Returns whether any operator has exited {@code attempts} times in a row. */
    boolean keepsFailing(int attempts) throws InterruptedException {
        try {
            return thread.submit(() -> runs.values().stream().anyMatch(run -> run.failures() >= attempts))
                    .get();
        } catch (java.util.concurrent.ExecutionException | java.util.concurrent.RejectedExecutionException e) {
            return false; // The supervisor is stopping.
        }
    }

    /**
     * Stops the followers in parallel, and then the leader. Blocks until no process of the cluster is running.
     * Idempotent.
     */
    void stop() throws InterruptedException {
        boolean first;
        synchronized (this) {
            first = !stopping;
            stopping = true;
        }
        if (!first) {
            stopped.await();
            return;
        }
        try {
            Optional<OperatorProcess> leader = leader();
            List<OperatorProcess> followers = new ArrayList<>(operators);
            leader.ifPresent(followers::remove);
            stopAll(followers);
            stopAll(leader.map(List::of).orElse(List.of()));
        } finally {
            thread.shutdownNow();
            stopped.countDown();
        }
    }

    private static void stopAll(List<OperatorProcess> operators) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (OperatorProcess operator : operators) {
            Thread stopper = new Thread(
                    () -> {
                        try {
                            operator.stop(GRACE);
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

    private Optional<OperatorProcess> leader() throws InterruptedException {
        for (OperatorProcess operator : operators) {
            NodePlan node = operator.node();
            if (operator.alive() && probe.answers(node.url(), "/primary")) {
                return Optional.of(operator);
            }
        }
        return Optional.empty();
    }
}
