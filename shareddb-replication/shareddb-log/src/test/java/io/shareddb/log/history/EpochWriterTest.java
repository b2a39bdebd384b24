package io.shareddb.log.history;

import static io.shareddb.log.history.HistoryFixture.firstFragment;
import static io.shareddb.log.history.HistoryFixture.lastFragment;
import static io.shareddb.log.history.HistoryFixture.middleFragment;
import static io.shareddb.log.history.HistoryFixture.position;
import static io.shareddb.log.history.HistoryFixture.singleFragment;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.AppendException;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.position.EnginePosition;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EpochWriterTest {
    @TempDir
    Path directory;

    private final List<String> notifications = new ArrayList<>();
    private HistoryFixture node;

    @BeforeEach
    void becomeLeader() {
        node = new HistoryFixture(directory);
        node.log.elect(4);
    }

    private EpochWriter<String> writer(int maxInFlight, long maxQueuedBytes) {
        return new EpochWriter<>(node.log, node.history, new RecordingListener(), maxInFlight, maxQueuedBytes);
    }

    private class RecordingListener implements EpochWriter.Listener<String> {
        @Override
        public void onCommitted(List<String> tickets, long appendedNanos) {
            notifications.add("committed " + String.join(",", tickets));
        }

        @Override
        public void onWritable() {
            notifications.add("writable");
        }

        @Override
        public void onEnded(Throwable cause) {
            notifications.add("ended " + cause.getClass().getSimpleName());
        }
    }

    private static CompletableFuture<Position> open(EpochWriter<String> writer, long term, EnginePosition base) {
        return writer.open(new OpenEpochRequest(
                        term, 1, "fake", new NodeId("n1"), "11.4", base, HistoryFixture.bytes("format")))
                .toCompletableFuture();
    }

    private static void add(EpochWriter<String> writer, int from, int to) {
        for (int i = from; i <= to; i++) {
            writer.add(singleFragment("0-1-" + i), "t" + i);
        }
    }

    @Test
    void fragmentsAddedWhileABatchIsInFlightFormTheNextBatch() throws Exception {
        EpochWriter<String> writer = writer(1, 1 << 20);
        assertThat(open(writer, 4, position(""))).isCompleted();
        node.log.autoCommit(false);
        add(writer, 1, 1);
        writer.flush();
        add(writer, 2, 4);
        writer.flush();
        assertThat(node.log.pendingCount()).isEqualTo(1);
        assertThat(notifications).isEmpty();
        node.log.commit(1);
        assertThat(notifications).containsExactly("committed t1");
        assertThat(node.log.pendingCount()).isEqualTo(1);
        assertThat(writer.isIdle()).isFalse();
        node.log.commit(1);
        assertThat(notifications).containsExactly("committed t1", "committed t2,t3,t4");
        assertThat(writer.isIdle()).isTrue();
        assertThat(node.readHistory(1)).hasSize(4);
    }

    @Test
    void batchHoldsAtMost64TransactionsOr256Kilobytes() {
        EpochWriter<String> writer = writer(1, 100 << 20);
        node.log.autoCommit(false);
        CompletableFuture<Position> opened = open(writer, 4, position(""));
        add(writer, 1, 70);
        ByteBuffer events = ByteBuffer.allocate(100 << 10);
        for (int i = 71; i <= 75; i++) {
            writer.add(new Fragment(true, true, "0-1-" + i, 1, events), "t" + i);
        }
        ByteBuffer large = ByteBuffer.allocate(Fragment.MAX_BYTES);
        writer.add(new Fragment(true, false, "0-1-76", 1, large), null);
        writer.add(new Fragment(false, true, "", 0, large), "t76");
        node.log.autoCommit(true);
        assertThat(opened).isCompleted();
        assertThat(notifications).hasSize(5);
        assertThat(notifications.get(0)).endsWith(",t64");
        assertThat(notifications.subList(1, 5))
                .containsExactly(
                        "committed t65,t66,t67,t68,t69,t70,t71,t72",
                        "committed t73,t74",
                        "committed t75",
                        "committed t76");
        assertThat(node.history.committed().seq()).isEqualTo(76);
    }

    @Test
    void largeTransactionIsPipelinedUpToTheInFlightLimit() {
        EpochWriter<String> writer = writer(2, 100 << 20);
        assertThat(open(writer, 4, position(""))).isCompleted();
        node.log.autoCommit(false);
        ByteBuffer events = ByteBuffer.allocate(Fragment.MAX_BYTES);
        writer.add(new Fragment(true, false, "0-1-1", 1, events), null);
        for (int i = 0; i < 20; i++) {
            writer.add(new Fragment(false, false, "", 0, events), null);
        }
        assertThat(node.log.pendingCount()).isEqualTo(EpochWriter.MAX_BYTES_IN_FLIGHT / Fragment.MAX_BYTES);
        writer.add(lastFragment("end"), "t1");
        add(writer, 2, 3);
        node.log.autoCommit(true);
        assertThat(notifications).containsExactly("committed t1,t2,t3");
        assertThat(node.history.committed().seq()).isEqualTo(3);
    }

    @Test
    void exceptionEndsTheEpochInsteadOfStoppingAllCommits() {
        EpochWriter<String> oversizedWriter = writer(1, 1 << 20);
        assertThat(open(oversizedWriter, 4, position(""))).isCompleted();
        Fragment oversized =
                // The log rejects an entry of this size.
                new Fragment(true, true, "0-1-1", 1, ByteBuffer.allocate(3 << 20));
        oversizedWriter.add(oversized, "t1");
        oversizedWriter.flush();
        assertThat(notifications).containsExactly("ended IllegalArgumentException");

        notifications.clear();
        EpochWriter<String> failingListenerWriter = new EpochWriter<>(node.log, node.history, new RecordingListener() {
            @Override
            public void onCommitted(List<String> tickets, long appendedNanos) {
                throw new IllegalStateException("cannot acknowledge " + tickets);
            }
        });
        assertThat(open(failingListenerWriter, 4, position(""))).isCompleted();
        add(failingListenerWriter, 1, 1);
        failingListenerWriter.flush();
        assertThat(notifications).containsExactly("ended IllegalStateException");
    }

    @Test
    void batchOfASupersededWriterIsNotAcknowledged() {
        EpochWriter<String> superseded = writer(1, 1 << 20);
        assertThat(open(superseded, 4, position(""))).isCompleted();
        EpochWriter<String> current = writer(1, 1 << 20);
        assertThat(open(current, 4, position(""))).isCompleted();
        add(current, 1, 1);
        current.flush();

        add(superseded, 2, 2);
        superseded.flush();

        assertThat(notifications).containsExactly("committed t1", "ended IllegalStateException");
        assertThat(node.history.committed().seq()).isOne();
    }

    @Test
    void queueReportsFullUntilItIsHalfEmpty() {
        EpochWriter<String> writer = writer(1, 1000);
        assertThat(open(writer, 4, position(""))).isCompleted();
        node.log.autoCommit(false);
        assertThat(writer.add(firstFragment("0-1-1", "x".repeat(600)), null)).isTrue();
        writer.flush();
        assertThat(writer.add(middleFragment("x".repeat(400)), null)).isFalse();
        assertThat(writer.add(lastFragment("x"), "t1")).isFalse();
        node.log.commit(1);
        assertThat(notifications).containsExactly("writable");
        assertThat(writer.add(singleFragment("0-1-2"), "t2")).isTrue();
        node.log.autoCommit(true);
        assertThat(notifications).containsExactly("writable", "committed t1", "committed t2");
    }

    @Test
    void deposedLeaderCommitsNothingMore() throws Exception { // Verifies promise 4 of the design document.
        for (boolean keepUncommitted : new boolean[] {false, true}) {
            notifications.clear();
            node = new HistoryFixture(directory.resolve("keep-" + keepUncommitted));
            node.log.elect(4);
            EpochWriter<String> writer = writer(2, 1 << 20);
            assertThat(open(writer, 4, position(""))).isCompleted();
            node.log.autoCommit(false);
            add(writer, 1, 2);
            writer.flush();
            node.log.depose(keepUncommitted);
            assertThat(notifications).containsExactly("ended AppendException");
            add(writer, 3, 3);
            writer.flush();
            assertThat(node.log.pendingCount()).isZero();
            assertThat(node.history.committed().seq()).isEqualTo(keepUncommitted ? 2 : 0);

            notifications.clear();
            node.log.elect(5);
            node.log.autoCommit(true);
            EpochWriter<String> next = writer(2, 1 << 20);
            assertThat(open(next, 5, node.history.committed().position())).isCompleted();
            add(next, 9, 9);
            next.flush();
            assertThat(notifications).containsExactly("committed t9");
        }
    }

    @Test
    void epochDoesNotOpenWithAStaleTermOrAWrongBase() {
        EpochWriter<String> staleTermWriter = writer(1, 1 << 20);
        assertThat(open(staleTermWriter, 3, position("")))
                .isCompletedExceptionally()
                .failsWithin(Duration.ZERO)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(AppendException.class);
        assertThat(open(writer(1, 1 << 20), 4, position(""))).isCompleted();
        EpochWriter<String> wrongBaseWriter = writer(1, 1 << 20);
        assertThat(open(wrongBaseWriter, 4, position("0-1-9"))).isCompletedExceptionally();
        assertThat(notifications).containsExactly("ended AppendException", "ended IllegalStateException");
    }

    @Test
    void epochReopensWithinATerm() throws Exception {
        EpochWriter<String> before = writer(1, 1 << 20);
        assertThat(open(before, 4, position(""))).isCompleted();
        add(before, 1, 1);
        before.flush();
        before.close();
        EpochWriter<String> after = writer(1, 1 << 20);
        assertThat(open(after, 4, position("0-1-1"))).isCompleted();
        add(after, 2, 2);
        after.flush();
        assertThat(notifications).containsExactly("committed t1", "committed t2");
        assertThat(node.history.openEpoch().generation()).isEqualTo(2);
        assertThat(node.readHistory(1)).hasSize(2);
    }
}
