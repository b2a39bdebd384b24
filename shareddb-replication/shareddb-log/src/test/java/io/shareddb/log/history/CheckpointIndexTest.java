package io.shareddb.log.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.testing.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointIndexTest {
    @TempDir
    Path directory;

    private static Checkpoint checkpoint(long nextIndex) {
        return new Checkpoint(
                nextIndex, nextIndex, 4, 1, 1, 1000, 7, "0-1-" + nextIndex, "0-1-" + nextIndex, -nextIndex);
    }

    @Test
    void commitsDoNotWaitWhileTheIndexIsSynced() {
        EpochHeader header = HistoryFixture.header(4, 1, "");
        AtomicInteger syncCount = new AtomicInteger();
        CheckpointIndex[] index = new CheckpointIndex[1];
        index[0] = CheckpointIndex.open(directory, file -> {
            // Simulate a slow disk: the sync blocks until another thread has added a checkpoint.
            CompletableFuture.runAsync(() -> index[0].add(checkpoint(20), header), Threads.PER_TASK)
                    .orTimeout(10, TimeUnit.SECONDS)
                    .join();
            assertThat(Files.size(file)).isPositive();
            syncCount.incrementAndGet();
        });
        index[0].force();
        assertThat(syncCount).hasValue(0); // Nothing has been written yet.
        index[0].add(checkpoint(10), header);
        index[0].force();
        assertThat(syncCount).hasValue(1);
        index[0].close();
        assertThat(CheckpointIndex.open(directory).findLast(any -> true, 1)).hasValue(checkpoint(20));
    }

    @Test
    void onlyTheUnreadableFileIsDeleted() throws IOException {
        try (CheckpointIndex index = CheckpointIndex.open(directory)) {
            index.add(checkpoint(10), HistoryFixture.header(4, 1, ""));
        }
        Path unreadable = Files.createDirectory(directory.resolve("0.index"));

        try (CheckpointIndex index = CheckpointIndex.open(directory)) {
            assertThat(index.findLast(any -> true, 1)).hasValue(checkpoint(10));
        }
        assertThat(unreadable).doesNotExist();
    }
}
