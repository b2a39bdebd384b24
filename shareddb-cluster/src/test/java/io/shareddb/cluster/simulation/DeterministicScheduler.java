package io.shareddb.cluster.simulation;

import io.shareddb.log.simulation.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs blocking code deterministically on virtual time. Only one thread runs at a time, and it executes the events.
 * When an event blocks, another thread continues with the next event until the wait ends. Threads are therefore
 * switched only when an event blocks.
 */
final class DeterministicScheduler {
    /** Unwinds the threads that are still waiting when the schedule ends. */
    static final class ScheduleEndedError extends Error {
        private static final long serialVersionUID = 1;

        ScheduleEndedError() {
            super("the schedule has ended", null, false, false);
        }
    }

    private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

    private final VirtualTime time;
    private final Deque<Worker> idleWorkers = new ArrayDeque<>();
    private final List<Worker> workers = new ArrayList<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private @Nullable Worker activeWorker;
    private volatile boolean finished;
    private volatile @Nullable Throwable failure;

    DeterministicScheduler(VirtualTime time) {
        this.time = time;
    }

    private final class Worker extends Thread {
        private final Semaphore runPermit = new Semaphore(0);

        Worker() {
            super("simulation-worker");
            setDaemon(true);
        }

        @Override
        public void run() {
            runPermit.acquireUninterruptibly();
            try {
                while (!finished) {
                    if (!time.step(Long.MAX_VALUE)) {
                        throw new AssertionError("no event is scheduled");
                    }
                }
            } catch (ScheduleEndedError e) {
                return;
            } catch (Throwable e) { // Any failure ends the schedule.
                fail(e);
            }
            ended.countDown();
        }
    }

    /**
     * Ends the schedule and records its first failure, so that it is reported even if the code under test swallows the
     * exception.
     */
    void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
        finished = true;
    }

    /**
     * Runs {@code script} as the first event, and runs further events until the script finishes or a failure occurs.
     */
    void run(Runnable script) {
        time.after(0, () -> {
            script.run();
            finished = true;
        });
        Worker first = acquireWorker();
        activeWorker = first;
        first.runPermit.release();
        try {
            ended.await();
            for (Worker worker : workers) { // One at a time, so that unwinding is deterministic too.
                worker.runPermit.release();
                worker.join();
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted", e);
        }
        Throwable cause = failure;
        if (cause instanceof RuntimeException exception) {
            throw exception;
        }
        if (cause != null) {
            throw cause instanceof Error error ? error : new AssertionError(cause);
        }
    }

    private Worker acquireWorker() {
        Worker idleWorker = idleWorkers.poll();
        if (idleWorker != null) {
            return idleWorker;
        }
        Worker newWorker = new Worker();
        workers.add(newWorker);
        newWorker.start();
        return newWorker;
    }

    /** Runs other events until {@code condition} holds. Returns false if it does not hold within {@code timeout}. */
    boolean await(BooleanSupplier condition, Duration timeout) {
        return await(condition, timeout, POLL_INTERVAL);
    }

    /**
     * Runs other events until {@code condition} holds, and polls it once per {@code pause}. Returns false if it does
     * not hold within {@code timeout}.
     */
    boolean await(BooleanSupplier condition, Duration timeout, Duration pause) {
        if (condition.getAsBoolean()) {
            return true;
        }
        if (finished) {
            throw new ScheduleEndedError();
        }
        Worker self = currentWorker();
        schedulePoll(self, condition, time.nanos() + timeout.toNanos(), pause.toNanos());
        switchTo(self, acquireWorker());
        return condition.getAsBoolean();
    }

    void sleep(Duration pause) {
        await(() -> false, pause, pause);
    }

    private Worker currentWorker() {
        Worker worker = activeWorker;
        if (worker == null) {
            throw new IllegalStateException("no worker is active");
        }
        return worker;
    }

    private void schedulePoll(Worker waiting, BooleanSupplier condition, long deadlineNanos, long pauseNanos) {
        time.after(Math.max(0, Math.min(pauseNanos, deadlineNanos - time.nanos())), () -> {
            if (condition.getAsBoolean() || time.nanos() >= deadlineNanos) {
                Worker idle = currentWorker();
                idleWorkers.push(idle);
                switchTo(idle, waiting);
            } else {
                schedulePoll(waiting, condition, deadlineNanos, pauseNanos);
            }
        });
    }

    private void switchTo(Worker from, Worker to) {
        activeWorker = to;
        to.runPermit.release();
        from.runPermit.acquireUninterruptibly();
        if (finished) {
            throw new ScheduleEndedError();
        }
    }
}
