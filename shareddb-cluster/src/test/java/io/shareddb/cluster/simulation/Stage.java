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
 * When an event blocks, another thread continues with the next event until the wait ends. Only blocking therefore costs
 * a thread switch.
 */
final class Stage {
    /** Unwinds the threads that are still waiting when the schedule ends. */
    static final class Over extends Error {
        private static final long serialVersionUID = 1;

        Over() {
            super("the schedule is over", null, false, false);
        }
    }

    private static final Duration LOOK = Duration.ofMillis(1);

    private final VirtualTime time;
    private final Deque<Performer> free = new ArrayDeque<>();
    private final List<Performer> all = new ArrayList<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private @Nullable Performer performing;
    private volatile boolean over;
    private volatile @Nullable Throwable failure;

    Stage(VirtualTime time) {
        this.time = time;
    }

    private final class Performer extends Thread {
        private final Semaphore baton = new Semaphore(0);

        Performer() {
            super("stage");
            setDaemon(true);
        }

        @Override
        public void run() {
            baton.acquireUninterruptibly();
            try {
                while (!over) {
                    if (!time.step(Long.MAX_VALUE)) {
                        throw new AssertionError("nothing happens any more");
                    }
                }
            } catch (Over e) {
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
        over = true;
    }

    /**
     * Runs {@code script} as the first event, and runs further events until the script finishes or a failure occurs.
     */
    void perform(Runnable script) {
        time.after(0, () -> {
            script.run();
            over = true;
        });
        Performer first = performer();
        performing = first;
        first.baton.release();
        try {
            ended.await();
            for (Performer performer : all) { // One at a time, so that unwinding is deterministic too.
                performer.baton.release();
                performer.join();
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

    private Performer performer() {
        Performer known = free.poll();
        if (known != null) {
            return known;
        }
        Performer made = new Performer();
        all.add(made);
        made.start();
        return made;
    }

    /** Runs other events until {@code condition} holds. Returns false if it does not hold within {@code limit}. */
    boolean await(BooleanSupplier condition, Duration limit) {
        return await(condition, limit, LOOK);
    }

    /**
     * Runs other events until {@code condition} holds, and polls it once per {@code pause}. Returns false if it does
     * not hold within {@code limit}.
     */
    boolean await(BooleanSupplier condition, Duration limit, Duration pause) {
        if (condition.getAsBoolean()) {
            return true;
        }
        if (over) {
            throw new Over();
        }
        Performer me = current();
        look(me, condition, time.nanos() + limit.toNanos(), pause.toNanos());
        handOn(me, performer());
        return condition.getAsBoolean();
    }

    void sleep(Duration pause) {
        await(() -> false, pause, pause);
    }

    private Performer current() {
        Performer now = performing;
        if (now == null) {
            throw new IllegalStateException("nobody performs");
        }
        return now;
    }

    private void look(Performer waiting, BooleanSupplier condition, long deadline, long pause) {
        time.after(Math.max(0, Math.min(pause, deadline - time.nanos())), () -> {
            if (condition.getAsBoolean() || time.nanos() >= deadline) {
                Performer idle = current();
                free.push(idle);
                handOn(idle, waiting);
            } else {
                look(waiting, condition, deadline, pause);
            }
        });
    }

    private void handOn(Performer from, Performer to) {
        performing = to;
        to.baton.release();
        from.baton.acquireUninterruptibly();
        if (over) {
            throw new Over();
        }
    }
}
