package io.shareddb.cluster.simulation;

import io.shareddb.log.simulation.VirtualTime;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** One run of a simulated operator process. After the process terminates, none of its tasks run. */
final class SimulatedProcess {
    /** Unwinds the stack of a thread whose process has terminated. */
    static final class TerminatedError extends Error {
        private static final long serialVersionUID = 1;

        TerminatedError() {
            super("the process has ended", null, false, false);
        }
    }

    private final DeterministicScheduler scheduler;
    private final VirtualTime time;
    private boolean terminated;

    SimulatedProcess(DeterministicScheduler scheduler, VirtualTime time) {
        this.scheduler = scheduler;
        this.time = time;
    }

    static Duration micros(long micros) {
        return Duration.ofNanos(micros * 1_000);
    }

    boolean isTerminated() {
        return terminated;
    }

    void terminate() {
        terminated = true;
    }

    /**
     * Runs {@code task} after {@code delay} if the process is still alive. Termination of the process aborts a running
     * task.
     */
    void schedule(Duration delay, Runnable task) {
        time.after(delay.toNanos(), () -> run(task));
    }

    void run(Runnable task) {
        if (terminated) {
            return;
        }
        try {
            task.run();
        } catch (TerminatedError e) {
            if (!terminated) {
                throw e; // The error belongs to another process.
            }
        }
    }

    /** Runs {@code task} repeatedly, with {@code pause} between the runs. */
    void scheduleRepeatedly(Duration pause, Runnable task) {
        schedule(pause, () -> {
            task.run();
            scheduleRepeatedly(pause, task);
        });
    }

    /** Blocks the calling thread of this process until {@code condition} holds or {@code timeout} elapses. */
    boolean await(BooleanSupplier condition, Duration timeout) {
        boolean met = scheduler.await(() -> terminated || condition.getAsBoolean(), timeout);
        if (terminated) {
            throw new TerminatedError();
        }
        return met;
    }

    void sleep(Duration pause) {
        scheduler.sleep(pause);
        if (terminated) {
            throw new TerminatedError();
        }
    }
}
