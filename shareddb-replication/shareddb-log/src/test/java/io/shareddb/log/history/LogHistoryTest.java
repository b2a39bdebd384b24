package io.shareddb.log.history;

import static io.shareddb.log.history.HistoryFixture.firstFragment;
import static io.shareddb.log.history.HistoryFixture.lastFragment;
import static io.shareddb.log.history.HistoryFixture.middleFragment;
import static io.shareddb.log.history.HistoryFixture.position;
import static io.shareddb.log.history.HistoryFixture.singleFragment;
import static io.shareddb.log.history.HistoryFixture.transactionId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.log.position.LogMark;
import io.shareddb.log.position.TransactionId;
import io.shareddb.testing.Depth;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogHistoryTest {
    @TempDir
    Path directory;

    @Test
    void transactionsGetSequenceNumbersInLogOrder() throws Exception {
        HistoryFixture node = new HistoryFixture(directory);
        node.openEpoch(3, "");
        node.appendBatch(3, 1, singleFragment("0-1-1"), singleFragment("0-1-2"));
        node.appendBatch(3, 2, singleFragment("0-1-3"));
        assertThat(node.readHistory(1))
                .containsExactly("1:0-1-1=events of 0-1-1", "2:0-1-2=events of 0-1-2", "3:0-1-3=events of 0-1-3");
        assertThat(node.readHistory(3)).containsExactly("3:0-1-3=events of 0-1-3");
        assertThat(node.readHistory(4)).isEmpty();
        assertThat(node.history.committed())
                .usingRecursiveComparison()
                .ignoringFields("digest")
                .isEqualTo(new CommitPoint(3, 3, "fake", position("0-1-3"), 5000, 3, 0));
        assertThat(node.history.formatOf(3)).isEqualTo(HistoryFixture.bytes("format3"));
    }

    @Test
    void observerReceivesEachTransactionBeforeItIsPublished() {
        HistoryFixture node = new HistoryFixture(directory);
        List<String> observed = new ArrayList<>();
        node.history.addObserver((seq, events) ->
                observed.add(seq + " while at " + node.history.committed().seq() + ": "
                        + (events == null ? "fragmented" : StandardCharsets.UTF_8.decode(events))));
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"));
        node.appendBatch(1, 2, firstFragment("0-1-2", "a"), lastFragment("b"));
        assertThat(observed).containsExactly("1 while at 0: events of 0-1-1", "2 while at 1: fragmented");
    }

    @Test
    void batchOfDeposedLeaderGetsNoSequenceNumber() throws Exception { // Verifies promise 4 of the design document.
        HistoryFixture node = new HistoryFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"));
        node.openEpoch(2, "0-1-1");
        node.appendBatch(1, 2, singleFragment("0-1-2"));
        node.appendBatch(2, 1, singleFragment("0-2-2"));
        assertThat(node.readHistory(1)).containsExactly("1:0-1-1=events of 0-1-1", "2:0-2-2=events of 0-2-2");
        assertThat(node.history.committed().position()).isEqualTo(position("0-2-2"));
    }

    @Test
    void commitOfTheOpenEpochIsConfirmedAfterItHasLeftTheRecentIds() {
        HistoryFixture node = new HistoryFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"));
        node.openEpoch(2, "0-1-1");
        for (int batch = 0; batch < 1100; batch++) {
            int first = 2 + batch * 60;
            node.appendBatch(
                    2,
                    batch + 1L,
                    IntStream.range(first, first + 60)
                            .mapToObj(number -> singleFragment("0-2-" + number))
                            .toArray(Fragment[]::new));
        }

        assertThat(node.history.whenCommitted(transactionId("0-2-2"))).isCompletedWithValue(true);
        assertThat(node.history.isCommitted(transactionId("0-2-66001"))).isTrue();
        assertThat(node.history.isCommitted(transactionId("0-2-66002"))).isFalse();
        assertThat(node.history.isCommitted(transactionId("0-3-1")))
                .as("lost before this epoch")
                .isFalse();
    }

    @Test
    void batchAfterALostBatchGetsNoSequenceNumber() throws Exception {
        HistoryFixture node = new HistoryFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"));
        node.appendBatch(1, 3, singleFragment("0-1-3"));
        node.appendBatch(1, 2, singleFragment("0-1-2"));
        node.appendBatch(1, 2, singleFragment("0-1-2"));
        assertThat(node.readHistory(1)).containsExactly("1:0-1-1=events of 0-1-1", "2:0-1-2=events of 0-1-2");
    }

    @Test
    void epochThatDoesNotStartWhereTheHistoryEndsDoesNotOpen() throws Exception {
        HistoryFixture node = new HistoryFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"));
        node.openEpoch(2, "0-1-7");
        node.appendBatch(2, 1, singleFragment("0-2-8"));
        assertThat(node.history.committed().epoch()).isEqualTo(1);
        assertThat(node.readHistory(1)).containsExactly("1:0-1-1=events of 0-1-1");
    }

    @Test
    void olderEpochIsRejectedAndReopeningNeedsAHigherGeneration() {
        HistoryFixture node = new HistoryFixture(directory);
        node.openEpoch(5, "");
        node.openEpoch(4, "");
        assertThat(node.history.committed().epoch()).isEqualTo(5);
        node.appendBatch(5, 1, 1, singleFragment("0-1-1"));
        node.openEpoch(5, 1, "0-1-1");
        assertThat(node.history.openEpoch().batchCount()).isEqualTo(1);
        node.openEpoch(5, 2, "0-1-1");
        assertThat(node.history.openEpoch().generation()).isEqualTo(2);
        node.appendBatch(5, 1, 2, singleFragment("0-1-2"));
        assertThat(node.history.committed().seq()).isEqualTo(1);
        node.appendBatch(5, 2, 1, singleFragment("0-1-2"));
        assertThat(node.history.committed().seq()).isEqualTo(2);
    }

    @Test
    void largeTransactionIsVisibleWithItsLastFragment() throws Exception {
        HistoryFixture node = new HistoryFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"), firstFragment("0-1-2", "a"));
        node.appendBatch(1, 2, middleFragment("b"), middleFragment("c"));
        assertThat(node.readHistory(1)).hasSize(1);
        node.appendBatch(9, 1, singleFragment("0-9-9")); // This batch belongs to an epoch that was never opened.
        node.appendBatch(1, 3, lastFragment("d"), singleFragment("0-1-3"));
        assertThat(node.readHistory(1))
                .containsExactly("1:0-1-1=events of 0-1-1", "2:0-1-2=abcd", "3:0-1-3=events of 0-1-3");
        try (TransactionCursor cursor = node.history.read(2)) {
            TransactionRecord large = Objects.requireNonNull(cursor.next(Duration.ZERO));
            assertThat(large.eventBytes()).isEqualTo(4);
        }
    }

    @Test
    void unfinishedTransactionIsDroppedWhenAnEpochOpens() throws Exception {
        HistoryFixture node = new HistoryFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"), firstFragment("0-1-2", "lost"));
        node.openEpoch(2, "0-1-1");
        node.appendBatch(2, 1, lastFragment("never"), singleFragment("0-2-2"));
        assertThat(node.readHistory(1)).containsExactly("1:0-1-1=events of 0-1-1", "2:0-2-2=events of 0-2-2");
    }

    @Test
    void resentTransactionReplacesItsIncompleteFragments() throws Exception {
        HistoryFixture node = new HistoryFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, firstFragment("0-1-1", "half"));
        node.appendBatch(1, 2, middleFragment("way"), firstFragment("0-1-1", "from "), middleFragment("the "));
        node.appendBatch(1, 3, lastFragment("start"));
        assertThat(node.readHistory(1)).containsExactly("1:0-1-1=from the start");
    }

    @Test
    void adoptedDatabaseIsSequenceNumberZero() {
        HistoryFixture node = new HistoryFixture(directory);
        assertThat(node.history.resolve(position(""))).isEqualTo(new PositionResolution(1, false, false));
        node.openEpoch(1, "0-7-100");
        assertThat(node.history.committed().seq()).isZero();
        assertThat(node.history.positionAt(0)).isEqualTo(position("0-7-100"));
        assertThat(node.history.resolve(position("0-7-100"))).isEqualTo(new PositionResolution(1, false, false));
        assertThat(node.history.resolve(position("")).dropped()).isTrue();
        assertThat(node.history.resolve(position("0-7-99")).diverged()).isTrue();
        node.appendBatch(1, 1, singleFragment("0-1-101"));
        assertThat(node.history.resolve(position("0-7-100"))).isEqualTo(new PositionResolution(1, false, false));
        assertThat(node.history.resolve(position("")).dropped()).isTrue();
        assertThat(node.history.resolve(position("0-7-99")).diverged()).isTrue();
        assertThat(node.history.positionAt(0)).isEqualTo(position("0-7-100"));
    }

    @Test
    void resolvesPositionsInALongHistoryAndDetectsDivergence() throws Exception {
        HistoryFixture node = longHistory(3000);
        for (long seq : new long[] {0, 1, 2, 63, 64, 511, 512, 513, 1024, 1999, 2000, 2001, 2999, 3000}) {
            String transactionId = seq == 0 ? "" : "0-" + (seq <= 2000 ? 1 : 2) + "-" + seq;
            assertThat(node.history.resolve(position(transactionId)))
                    .isEqualTo(new PositionResolution(seq + 1, false, false));
            assertThat(node.history.positionAt(seq)).isEqualTo(position(transactionId));
            if (seq > 0) {
                assertThat(node.history.seqOf(transactionId(transactionId))).hasValue(seq);
            }
            assertThat(node.history.resolve(position("0-9-" + (seq + 1))).diverged())
                    .isTrue();
            assertThat(node.history.seqOf(transactionId("0-9-" + (seq + 1)))).isEmpty();
        }
        PositionResolution ahead = node.history.resolve(position("0-2-3001"));
        assertThat(ahead.diverged()).isTrue();
        assertThat(ahead.nextSeq()).isEqualTo(3001); // The engine may merely be ahead of this node.
        assertThat(node.history.resolve(position("0-9-1500")).nextSeq()).isEqualTo(1501);
        assertThat(node.readHistory(2998)).hasSize(3);
        assertThatThrownBy(() -> node.history.positionAt(3001)).isInstanceOf(IllegalArgumentException.class);
    }

    /**
     * The position must exclude later transactions of the same log entry. Otherwise, an engine that lacks them would
     * never receive them.
     */
    @Test
    void positionWithinABatchExcludesLaterTransactions() {
        HistoryFixture node = new HistoryFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"), singleFragment("0-1-2"), singleFragment("0-1-3"));
        node.appendBatch(1, 2, singleFragment("0-1-4"));
        for (int seq = 1; seq <= 4; seq++) {
            assertThat(node.history.positionAt(seq)).isEqualTo(position("0-1-" + seq));
            assertThat(node.history.resolve(position("0-1-" + seq)))
                    .isEqualTo(new PositionResolution(seq + 1, false, false));
        }
    }

    /** Creates a history of transactions of about 100 bytes each. Epoch 2 starts at transaction 2001. */
    private HistoryFixture longHistory(int count) {
        HistoryFixture node = new HistoryFixture(directory);
        append(node, count);
        return node;
    }

    private static void append(HistoryFixture node, int count) {
        node.openEpoch(1, "");
        for (int i = 1; i <= count; i++) {
            if (i == 2001) {
                node.openEpoch(2, "0-1-2000");
            }
            int epoch = i <= 2000 ? 1 : 2;
            node.appendBatch(epoch, i <= 2000 ? i : i - 2000, singleFragment("0-" + epoch + "-" + i));
        }
    }

    @Test
    void positionBelowRetentionIsDropped() throws Exception {
        HistoryFixture node = longHistory(3000);
        node.history.compact(1700, Long.MAX_VALUE);
        long firstSeq = node.history.firstSeq();
        assertThat(firstSeq).isBetween(1000L, 1701L);
        assertThat(node.history.resolve(position("0-1-5")).dropped()).isTrue();
        assertThat(node.history.resolve(position("")).dropped()).isTrue();
        assertThat(node.history.resolve(position("0-1-" + (firstSeq - 1))))
                .isEqualTo(new PositionResolution(firstSeq, false, false));
        assertThat(node.history.resolve(position("0-1-1800"))).isEqualTo(new PositionResolution(1801, false, false));
        assertThat(node.readHistory(firstSeq)).hasSize((int) (3001 - firstSeq));
        assertThatThrownBy(() -> node.history.read(firstSeq - 1)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> node.history.positionAt(5)).isInstanceOf(IllegalStateException.class);
        assertThat(node.history.formatOf(1)).isEqualTo(HistoryFixture.bytes("format1"));

        HistoryFixture restarted = restart(node);
        assertThat(restarted.history.resolve(position("0-1-1800")))
                .isEqualTo(new PositionResolution(1801, false, false));
        assertThat(restarted.history.resolve(position("0-1-5")).dropped()).isTrue();
    }

    @Test
    void compactionStopsAtTheGivenLogIndex() {
        HistoryFixture node = longHistory(3000);
        node.history.compact(3000, 1000);
        assertThat(node.history.firstSeq()).isBetween(2L, 1001L);
    }

    private HistoryFixture restart(HistoryFixture node) {
        node.log.saveSnapshot();
        return node.restarted(directory);
    }

    @Test
    void restartAtAnyPointYieldsTheSameHistory() throws Exception {
        for (int crashAfter = 0; crashAfter <= 6; crashAfter++) {
            for (int snapshotAfter = -1; snapshotAfter <= crashAfter; snapshotAfter++) {
                Path files = directory.resolve(crashAfter + "-" + snapshotAfter);
                HistoryFixture node = new HistoryFixture(files);
                List<Runnable> steps = steps(node);
                for (int i = 0; i < crashAfter; i++) {
                    if (i == snapshotAfter) {
                        node.log.saveSnapshot();
                    }
                    steps.get(i).run();
                }
                HistoryFixture restarted = node.restarted(files);
                steps(restarted).subList(crashAfter, steps.size()).forEach(Runnable::run);
                assertThat(restarted.readHistory(1))
                        .as("crash after %s, snapshot after %s", crashAfter, snapshotAfter)
                        .containsExactly("1:0-1-1=events of 0-1-1", "2:0-1-2=large", "3:0-2-3=events of 0-2-3");
                assertThat(restarted.history.committed())
                        .usingRecursiveComparison()
                        .ignoringFields("digest")
                        .isEqualTo(new CommitPoint(3, 2, "fake", position("0-2-3"), 5000, 6, 0));
                assertThat(restarted.history.openEpoch().batchCount()).isEqualTo(1);
            }
        }
    }

    private static List<Runnable> steps(HistoryFixture node) {
        return List.of(
                () -> node.openEpoch(1, ""),
                () -> node.appendBatch(1, 1, singleFragment("0-1-1"), firstFragment("0-1-2", "la")),
                () -> node.appendBatch(1, 2, middleFragment("r")),
                () -> node.appendBatch(1, 3, lastFragment("ge"), firstFragment("0-1-3", "lost")),
                () -> node.openEpoch(2, "0-1-2"),
                () -> node.appendBatch(2, 1, singleFragment("0-2-3")));
    }

    @Test
    void toleratesIndexFileTruncatedOrCorruptedAtAnyByte() throws Exception {
        Path intactDirectory = directory.resolve("whole");
        HistoryFixture node = new HistoryFixture(intactDirectory);
        append(node, 2500);
        node.log.saveSnapshot();
        Path file = onlyFile(intactDirectory);
        byte[] content = Files.readAllBytes(file);
        assertThat(content.length).isGreaterThan(500);
        HistoryFixture current = node;
        int step = Depth.current() == Depth.SHORT ? 13 : 1;
        for (int i = 0; i < content.length; i += step) {
            Path files = directory.resolve("cut-" + i);
            Files.createDirectories(files);
            byte[] truncated = Arrays.copyOf(content, i);
            Files.write(files.resolve(file.getFileName()), truncated);
            current = current.restarted(files);
            assertLookupsWork(current, i);
            byte[] damaged = content.clone();
            damaged[i] ^= 0x40;
            Files.write(files.resolve(file.getFileName()), damaged);
            current = current.restarted(files);
            assertLookupsWork(current, i);
        }
    }

    private static void assertLookupsWork(HistoryFixture node, int offset) {
        assertThat(node.history.committed().seq()).isEqualTo(2500);
        assertThat(node.history.resolve(position("0-2-2100")))
                .as("index truncated or corrupted at byte %s", offset)
                .isEqualTo(new PositionResolution(2101, false, false));
        assertThat(node.history.positionAt(40)).isEqualTo(position("0-1-40"));
        assertThat(node.history.formatOf(2)).isEqualTo(HistoryFixture.bytes("format2"));
    }

    private static Path onlyFile(Path files) throws Exception {
        try (Stream<Path> found = Files.list(files)) {
            return found.toList().get(0);
        }
    }

    @Test
    void nodeStartedFromASnapshotKnowsItsPositionButNoEarlierHistory() throws Exception {
        HistoryFixture other = longHistory(700);
        other.log.saveSnapshot();
        HistoryFixture lateJoiner = new HistoryFixture(directory.resolve("late"));
        lateJoiner.log.installSnapshot(other.log);
        HistoryFixture node = lateJoiner.restarted(directory.resolve("late"));
        assertThat(node.history.committed().seq()).isEqualTo(700);
        assertThat(node.history.resolve(position("0-1-700"))).isEqualTo(new PositionResolution(701, false, false));
        assertThat(node.history.resolve(position("0-1-699")).dropped()).isTrue();
        node.appendBatch(1, 701, singleFragment("0-1-701"));
        assertThat(node.history.resolve(position("0-1-700"))).isEqualTo(new PositionResolution(701, false, false));
        assertThat(node.readHistory(701)).containsExactly("701:0-1-701=events of 0-1-701");
        assertThat(node.history.formatOf(1)).isEqualTo(HistoryFixture.bytes("format1"));
    }

    @Test
    void logThatStartsWithinATransactionIsReadableAfterThatTransaction() throws Exception {
        HistoryFixture other = new HistoryFixture(directory.resolve("other"));
        other.log.elect(1);
        other.openEpoch(1, "");
        other.appendBatch(1, 1, firstFragment("0-1-1", "begin"));
        other.log.saveSnapshot();
        HistoryFixture lateJoiner = new HistoryFixture(directory.resolve("late"));
        lateJoiner.log.installSnapshot(other.log);
        HistoryFixture node = lateJoiner.restarted(directory.resolve("late"));
        node.appendBatch(1, 2, lastFragment("end"));
        node.appendBatch(1, 3, singleFragment("0-1-2"));
        assertThat(node.history.resolve(position("0-1-1"))).isEqualTo(new PositionResolution(2, false, false));
        assertThat(node.readHistory(2)).containsExactly("2:0-1-2=events of 0-1-2");
    }

    @Test
    void waitersCompleteOnCommitOrAtTheEndOfTheEpoch() {
        HistoryFixture node = new HistoryFixture(directory);
        node.log.elect(1);
        node.openEpoch(1, "");
        CompletionStage<Boolean> firstCommitted = node.history.whenCommitted(transactionId("0-1-1"));
        CompletionStage<Boolean> secondCommitted = node.history.whenCommitted(transactionId("0-1-2"));
        CompletionStage<Void> seq2Reached = node.history.whenSeq(2);
        CompletionStage<Void> entry3Applied = node.history.whenApplied(3);
        assertThat(firstCommitted.toCompletableFuture()).isNotDone();
        node.appendBatch(1, 1, singleFragment("0-1-1"));
        assertThat(firstCommitted.toCompletableFuture()).isCompletedWithValue(true);
        assertThat(node.history.isCommitted(transactionId("0-1-1"))).isTrue();
        assertThat(node.history.isCommitted(transactionId("0-5-1"))).isFalse();
        assertThat(secondCommitted.toCompletableFuture()).isNotDone();
        assertThat(seq2Reached.toCompletableFuture()).isNotDone();
        node.log.depose(false);
        assertThat(secondCommitted.toCompletableFuture()).isCompletedWithValue(false);
        assertThat(node.history.whenCommitted(transactionId("0-1-9")).toCompletableFuture())
                .isCompletedWithValue(false);
        node.openEpoch(2, "0-1-1");
        node.appendBatch(2, 1, singleFragment("0-2-2"));
        assertThat(seq2Reached.toCompletableFuture()).isDone();
        assertThat(entry3Applied.toCompletableFuture()).isDone();
        assertThat(node.events).containsExactly("leader 1", "not leader 1");
    }

    @Test
    void commitIsPublishedBeforeWaitersAreNotified() throws Exception {
        HistoryFixture node = new HistoryFixture(directory);
        node.log.elect(1);
        node.openEpoch(1, "");
        List<Long> seqs = new ArrayList<>();
        for (String transactionId : List.of("0-1-1", "0-1-2")) {
            node.history
                    .whenCommitted(transactionId(transactionId))
                    .thenAccept(committed -> seqs.add(node.history.committed().seq()));
        }

        node.appendBatch(1, 1, singleFragment("0-1-1"), singleFragment("0-1-2"));

        assertThat(seqs).containsExactly(2L, 2L);
    }

    @Test
    void entryThatCannotBeReadStopsTheHistory() throws Exception {
        HistoryFixture node = new HistoryFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"));
        node.log.receive(1, ByteBuffer.wrap(new byte[] {2, 9}));
        node.appendBatch(1, 2, singleFragment("0-1-2"));
        assertThat(node.events)
                .hasSize(1)
                .first()
                .asString()
                .contains("fatal log entry", "cannot be applied: log entry of kind 2 and version 9");
        assertThat(node.history.committed().seq()).isEqualTo(1);
        assertThatThrownBy(node.history::takeSnapshot).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void waiterDoesNotMissAnOutcomeThatArrivesWhileItRegisters() {
        HistoryFixture node = new HistoryFixture(directory);
        node.log.elect(1);
        node.openEpoch(1, "");

        assertThat(node.history.whenCommitted(
                        new RacingId("0-1-1", () -> node.appendBatch(1, 1, singleFragment("0-1-1")))))
                .isCompletedWithValue(true);
        assertThat(node.history.whenCommitted(new RacingId("0-1-2", () -> node.history.onNotLeader(1))))
                .isCompletedWithValue(false);
    }

    /** Runs an event at the second lookup of the ID: after the first check, and before the waiter is stored. */
    private static final class RacingId implements TransactionId {
        private final TransactionId id;
        private final Runnable event;
        private int lookups;

        RacingId(String text, Runnable event) {
            this.id = transactionId(text);
            this.event = event;
        }

        @Override
        public String text() {
            return id.text();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof TransactionId that && text().equals(that.text());
        }

        @Override
        public int hashCode() {
            if (++lookups == 2) {
                event.run();
            }
            return id.hashCode();
        }
    }

    @Test
    void marksSurviveASnapshotAndTellHistoriesWithEqualPositionsApart(@TempDir Path one, @TempDir Path two)
            throws Exception {
        HistoryFixture original = new HistoryFixture(one);
        HistoryFixture fork = new HistoryFixture(two);
        original.openEpoch(1, "");
        fork.openEpoch(1, "");
        LogMark common = original.history.committed().mark();
        original.appendBatch(1, 1, HistoryFixture.firstFragment("0-1-1", "one"));
        fork.appendBatch(1, 1, HistoryFixture.firstFragment("0-1-1", "two"));
        original.log.saveSnapshot();
        original.appendBatch(1, 2, HistoryFixture.lastFragment("same"));
        LogMark end = original.history.committed().mark();
        assertThat(fork.history.relationTo(end)).isEqualTo(LogMark.Relation.AHEAD);

        fork.appendBatch(1, 2, HistoryFixture.lastFragment("same"));
        fork.openEpoch(2, "0-1-1");
        assertThat(fork.history.relationTo(common)).isEqualTo(LogMark.Relation.CONTAINED);
        assertThat(fork.history.relationTo(end)).isEqualTo(LogMark.Relation.DIVERGED);
        fork.history.compact(Long.MAX_VALUE, Long.MAX_VALUE);
        assertThat(fork.history.relationTo(end)).isEqualTo(LogMark.Relation.DROPPED);
        assertThat(original.restarted(one).history.committed().mark()).isEqualTo(LogMark.parse(end.text()));
    }
}
