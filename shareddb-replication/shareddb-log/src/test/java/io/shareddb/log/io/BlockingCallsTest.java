package io.shareddb.log.io;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class BlockingCallsTest {
    @Test
    void exitIsReportedWhileTheCommonPoolIsBusy() throws Exception {
        int workers = ForkJoinPool.getCommonPoolParallelism();
        CountDownLatch busy = new CountDownLatch(workers);
        Semaphore release = new Semaphore(0);
        for (int i = 0; i < workers; i++) {
            ForkJoinPool.commonPool().execute(() -> {
                busy.countDown();
                release.acquireUninterruptibly();
            });
        }
        try {
            busy.await();
            Process process = new ProcessBuilder("sh", "-c", "exit 7").start();

            assertThat(BlockingCalls.whenExited(process).get(30, SECONDS)).isEqualTo(7);
        } finally {
            release.release(workers);
        }
    }

    @Test
    void cancellationInterruptsTheCall() throws Exception {
        CountDownLatch ended = new CountDownLatch(1);
        CompletableFuture<Boolean> result = BlockingCalls.start("test", () -> {
            try {
                return new Semaphore(0).tryAcquire(600, SECONDS);
            } finally {
                ended.countDown();
            }
        });

        result.cancel(false);

        assertThat(ended.await(30, SECONDS)).isTrue();
    }
}
