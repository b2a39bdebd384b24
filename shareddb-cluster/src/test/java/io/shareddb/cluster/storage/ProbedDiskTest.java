package io.shareddb.cluster.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.io.IdleDetector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProbedDiskTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    @Test
    void reportsFailureUntilProbeFileIsWritable() throws Exception {
        Path file = directory.resolve("probe");
        Files.createDirectory(file);
        try (ProbedDisk disk = new ProbedDisk(
                List.of(directory.resolve("intact"), file), "disk", new IdleDetector(), () -> {}, System::nanoTime)) {
            awaitFailure(disk, true);
            assertThat(disk.poll().failure())
                    .hasValueSatisfying(reason -> assertThat(reason).contains("probe"));
            assertThat(disk.poll().totalBytes()).isPositive();
            Files.delete(file);
            awaitFailure(disk, false);
            assertThat(Files.readString(file)).startsWith("20").endsWith(System.lineSeparator());
        }
    }

    private static void awaitFailure(ProbedDisk disk, boolean expectFailure) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (disk.poll().failure().isPresent() != expectFailure) {
            assertThat(System.nanoTime()).isLessThan(deadlineNanos);
            var _ = new CountDownLatch(1).await(10, TimeUnit.MILLISECONDS);
        }
    }

    @Test
    void pendingProbeIsSlowThenHungThenFailed() throws Exception {
        AtomicLong nanos = new AtomicLong();
        Semaphore started = new Semaphore(0);
        Semaphore answers = new Semaphore(0);
        Runnable hang = () -> {
            started.release();
            try {
                answers.acquire();
            } catch (InterruptedException e) {
                throw new CancellationException(); // A write would race with the deletion of the directory.
            }
        };
        try (ProbedDisk disk =
                new ProbedDisk(List.of(directory.resolve("probe")), "disk", new IdleDetector(), hang, nanos::get)) {
            started.acquire();
            nanos.set(Duration.ofSeconds(1).toNanos());
            assertThat(disk.isSlow()).isFalse();

            nanos.set(Duration.ofSeconds(2).toNanos());
            assertThat(disk.isSlow()).isTrue();
            assertThat(disk.isHung()).isFalse();

            nanos.set(Duration.ofSeconds(8).toNanos());
            assertThat(disk.isHung()).isTrue();
            assertThat(disk.failure()).isEmpty();

            nanos.set(Duration.ofSeconds(21).toNanos());
            assertThat(disk.failure()).contains("no answer for 21 s");

            answers.release();
            started.acquire(); // The next probe has begun.
            assertThat(disk.isSlow()).isFalse();
            assertThat(disk.failure()).isEmpty();
        }
    }

    @Test
    void existingDirectoryReportsNoFailure() throws Exception {
        try (ProbedDisk disk = new ProbedDisk(
                List.of(directory.resolve("probe")), "disk", new IdleDetector(), () -> {}, System::nanoTime)) {
            assertThat(disk.poll().failure()).isEqualTo(Optional.empty());
        }
    }
}
