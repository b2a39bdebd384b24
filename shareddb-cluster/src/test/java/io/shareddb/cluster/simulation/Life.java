package io.shareddb.cluster.simulation;

import io.shareddb.log.simulation.VirtualTime;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** One run of a simulated operator process. After the process terminates, none of its tasks run. */
final class Life {
    /** Unwinds the stack of a thread whose process has terminated. */
    static final class Ended extends Error {
        private static final long serialVersionUID = 1;

        Ended() {
            super("the process has ended", null, false, false);
        }
    }

    private final Stage stage;
    private final VirtualTime time;
    private boolean over;

    Life(Stage stage, VirtualTime time) {
        this.stage = stage;
        this.time = time;
    }

    static Duration micros(long micros) {
        return Duration.ofNanos(micros * 1_000);
    }

    boolean isOver() {
        return over;
    }

    void end() {
        over = true;
    }

    /**
     * Runs {@code task} after {@code delay} if the process is still alive. Termination of the process aborts a running
     * task.
     */
    void after(Duration delay, Runnable task) {
        time.after(delay.toNanos(), () -> run(task));
    }

    void run(Runnable task) {
        if (over) {
            return;
        }
        try {
            task.run();
        } catch (Ended e) {
            if (!over) {
                throw e; // Another process has terminated.
            }
        }
    }

    /** Runs {@code task} repeatedly, with {@code pause} between the runs. */
    void every(Duration pause, Runnable task) {
        after(pause, () -> {
            task.run();
            every(pause, task);
        });
    }

    /** Blocks the calling thread of this process until {@code condition} holds or {@code limit} elapses. */
    boolean await(BooleanSupplier condition, Duration limit) {
        boolean met = stage.await(() -> over || condition.getAsBoolean(), limit);
        if (over) {
            throw new Ended();
        }
        return met;
    }

    void sleep(Duration pause) {
        stage.sleep(pause);
        if (over) {
            throw new Ended();
        }
    }
}
