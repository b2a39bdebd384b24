package io.shareddb.log.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RepeatedTaskTest {
    private static final Duration DELAY = Duration.ofMillis(1);

    private final ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1);
    private final IdleDetector idleAtOnce = new IdleDetector(System::nanoTime, Duration.ZERO, Duration.ofDays(1));
    private final Semaphore runs = new Semaphore(0);

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    @Test
    void idleTaskPausesUntilTheNextActivity() throws Exception {
        executor.setRemoveOnCancelPolicy(true);
        RepeatedTask.schedule(executor, idleAtOnce, DELAY, "count", runs::release);

        for (int round = 0; round < 100; round++) {
            // The first run notices the activity, and the second one notices that it has ended.
            assertThat(runs.tryAcquire(2, 30, TimeUnit.SECONDS)).isTrue();
            executor.submit(() -> {}).get(); // The second run has now ended.
            assertThat(executor.getQueue())
                    .singleElement()
                    .matches(next -> ((Delayed) next).getDelay(TimeUnit.HOURS) > 1);

            idleAtOnce.recordActivity();
        }
    }

    @Test
    void idleTasksRunAtTheSameTime() {
        AtomicLong nanos = new AtomicLong(-7);
        IdleDetector detector = new IdleDetector(nanos::get, Duration.ZERO, Duration.ofNanos(100));

        nanos.addAndGet(130);
        assertThat(detector.idleDelay()).hasNanos(70);
        nanos.addAndGet(50);
        assertThat(detector.idleDelay()).hasNanos(20);
        nanos.addAndGet(20);
        assertThat(detector.idleDelay()).hasNanos(100);
    }

    @Test
    void failingTaskDoesNotPause() throws Exception {
        RepeatedTask.schedule(executor, idleAtOnce, DELAY, "count", () -> {
            runs.release();
            throw new IOException("the disk is full");
        });

        assertThat(runs.tryAcquire(10, 30, TimeUnit.SECONDS)).isTrue();
    }
}
