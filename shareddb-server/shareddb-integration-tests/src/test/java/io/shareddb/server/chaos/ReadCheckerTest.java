package io.shareddb.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.testing.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReadCheckerTest {
    private final List<String> violations = new ArrayList<>();
    private long nowMillis;
    private final ReadChecker checker = new ReadChecker("view", 3, () -> nowMillis, violations::add);

    @Test
    void readThatMissesAnAcknowledgedCommitIsAViolation() {
        nowMillis = 10;
        checker.acknowledged(0, 7);
        nowMillis = 12;
        ReadChecker.Read read = checker.begin(2);
        nowMillis = 15;
        read.returned(6);

        assertThat(violations)
                .containsExactly("stale read: view on node3 returned version 6 between 12 and 15 ms"
                        + " (expected: at least 7, whose commit node1 acknowledged at 10 ms)");
    }

    @Test
    void readBehindAnEarlierReadOnAnotherNodeIsAViolation() {
        nowMillis = 10;
        checker.begin(1).returned(7);
        nowMillis = 12;
        checker.begin(0).returned(6);

        assertThat(violations)
                .containsExactly("stale read: view on node1 returned version 6 between 12 and 12 ms"
                        + " (expected: at least 7, which a read on node2 returned at 10 ms)");
    }

    @Test
    void readMayMissCommitsAndReadsThatOverlapIt() {
        checker.acknowledged(0, 5);
        ReadChecker.Read slow = checker.begin(2);
        checker.acknowledged(0, 6);
        checker.begin(1).returned(7);
        slow.returned(5);

        assertThat(violations).isEmpty();
    }

    @Test
    void lateReportsDoNotLowerTheFloor() {
        ReadChecker.Read slow = checker.begin(2);
        checker.acknowledged(0, 7);
        checker.acknowledged(1, 6);
        slow.returned(5);

        assertThat(checker.floor()).isEqualTo(7);
    }

    @Test
    void namesTheNodesWithoutAReadOfANewVersion() {
        checker.begin(0).returned(3);
        checker.begin(1).returned(4);
        checker.acknowledged(2, 5);

        assertThat(checker.missingReadsAbove(3)).containsExactly("view on node1", "view on node3");
    }

    @Test
    void newVersionWakesAWaitingReader() throws InterruptedException {
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> checker.acknowledged(0, 1), Threads.PER_TASK);

        checker.awaitFloorAbove(0, Duration.ofDays(1));

        assertThat(checker.floor()).isEqualTo(1);
        writer.join();
    }
}
