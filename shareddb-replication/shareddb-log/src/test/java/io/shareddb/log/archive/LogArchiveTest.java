package io.shareddb.log.archive;

import static io.shareddb.log.archive.ArchiveFixture.firstFragment;
import static io.shareddb.log.archive.ArchiveFixture.lastFragment;
import static io.shareddb.log.archive.ArchiveFixture.middleFragment;
import static io.shareddb.log.archive.ArchiveFixture.position;
import static io.shareddb.log.archive.ArchiveFixture.singleFragment;
import static io.shareddb.log.archive.ArchiveFixture.transactionId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.log.position.TransactionId;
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

class LogArchiveTest {
    @TempDir
    Path directory;

    @Test
    void transactionsGetSequenceNumbersInLogOrder() throws Exception {
        ArchiveFixture node = new ArchiveFixture(directory);
        node.openEpoch(3, "");
        node.appendBatch(3, 1, singleFragment("0-1-1"), singleFragment("0-1-2"));
        node.appendBatch(3, 2, singleFragment("0-1-3"));
        assertThat(node.readHistory(1))
                .containsExactly("1:0-1-1=events of 0-1-1", "2:0-1-2=events of 0-1-2", "3:0-1-3=events of 0-1-3");
        assertThat(node.readHistory(3)).containsExactly("3:0-1-3=events of 0-1-3");
        assertThat(node.readHistory(4)).isEmpty();
        assertThat(node.archive.committed())
                .usingRecursiveComparison()
                .ignoringFields("digest")
                .isEqualTo(new CommitPoint(3, 3, "fake", position("0-1-3"), 5000, 3, 0));
        assertThat(node.archive.formatOf(3)).isEqualTo(ArchiveFixture.bytes("format3"));
    }

    @Test
    void observerReceivesEachTransactionBeforeItIsPublished() {
        ArchiveFixture node = new ArchiveFixture(directory);
        List<String> observed = new ArrayList<>();
        node.archive.addObserver((seq, events) ->
                observed.add(seq + " while at " + node.archive.committed().seq() + ": "
                        + (events == null ? "fragmented" : StandardCharsets.UTF_8.decode(events))));
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"));
        node.appendBatch(1, 2, firstFragment("0-1-2", "a"), lastFragment("b"));
        assertThat(observed).containsExactly("1 while at 0: events of 0-1-1", "2 while at 1: fragmented");
    }

    @Test
    void batchOfDeposedLeaderGetsNoSequenceNumber() throws Exception { // Verifies promise 4 of the design document.
        ArchiveFixture node = new ArchiveFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"));
        node.openEpoch(2, "0-1-1");
        node.appendBatch(1, 2, singleFragment("0-1-2"));
        node.appendBatch(2, 1, singleFragment("0-2-2"));
        assertThat(node.readHistory(1)).containsExactly("1:0-1-1=events of 0-1-1", "2:0-2-2=events of 0-2-2");
        assertThat(node.archive.committed().position()).isEqualTo(position("0-2-2"));
    }

    @Test
    void commitOfTheOpenEpochIsConfirmedAfterItHasLeftTheRecentIds() {
        ArchiveFixture node = new ArchiveFixture(directory);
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

        assertThat(node.archive.whenCommitted(transactionId("0-2-2"))).isCompletedWithValue(true);
        assertThat(node.archive.isCommitted(transactionId("0-2-66001"))).isTrue();
        assertThat(node.archive.isCommitted(transactionId("0-2-66002"))).isFalse();
        assertThat(node.archive.isCommitted(transactionId("0-3-1")))
                .as("lost before this epoch")
                .isFalse();
    }

    @Test
    void batchAfterALostBatchGetsNoSequenceNumber() throws Exception {
        ArchiveFixture node = new ArchiveFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"));
        node.appendBatch(1, 3, singleFragment("0-1-3"));
        node.appendBatch(1, 2, singleFragment("0-1-2"));
        node.appendBatch(1, 2, singleFragment("0-1-2"));
        assertThat(node.readHistory(1)).containsExactly("1:0-1-1=events of 0-1-1", "2:0-1-2=events of 0-1-2");
    }

    @Test
    void epochThatDoesNotStartWhereTheHistoryEndsDoesNotOpen() throws Exception {
        ArchiveFixture node = new ArchiveFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"));
        node.openEpoch(2, "0-1-7");
        node.appendBatch(2, 1, singleFragment("0-2-8"));
        assertThat(node.archive.committed().epoch()).isEqualTo(1);
        assertThat(node.readHistory(1)).containsExactly("1:0-1-1=events of 0-1-1");
    }

    @Test
    void olderEpochIsRejectedAndReopeningNeedsAHigherGeneration() {
        ArchiveFixture node = new ArchiveFixture(directory);
        node.openEpoch(5, "");
        node.openEpoch(4, "");
        assertThat(node.archive.committed().epoch()).isEqualTo(5);
        node.appendBatch(5, 1, 1, singleFragment("0-1-1"));
        node.openEpoch(5, 1, "0-1-1");
        assertThat(node.archive.openEpoch().batchCount()).isEqualTo(1);
        node.openEpoch(5, 2, "0-1-1");
        assertThat(node.archive.openEpoch().generation()).isEqualTo(2);
        node.appendBatch(5, 1, 2, singleFragment("0-1-2"));
        assertThat(node.archive.committed().seq()).isEqualTo(1);
        node.appendBatch(5, 2, 1, singleFragment("0-1-2"));
        assertThat(node.archive.committed().seq()).isEqualTo(2);
    }

    @Test
    void largeTransactionIsVisibleWithItsLastFragment() throws Exception {
        ArchiveFixture node = new ArchiveFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"), firstFragment("0-1-2", "a"));
        node.appendBatch(1, 2, middleFragment("b"), middleFragment("c"));
        assertThat(node.readHistory(1)).hasSize(1);
        node.appendBatch(9, 1, singleFragment("0-9-9")); // This batch belongs to an epoch that was never opened.
        node.appendBatch(1, 3, lastFragment("d"), singleFragment("0-1-3"));
        assertThat(node.readHistory(1))
                .containsExactly("1:0-1-1=events of 0-1-1", "2:0-1-2=abcd", "3:0-1-3=events of 0-1-3");
        try (TransactionCursor cursor = node.archive.read(2)) {
            TransactionRecord large = Objects.requireNonNull(cursor.next(Duration.ZERO));
            assertThat(large.eventBytes()).isEqualTo(4);
        }
    }

    @Test
    void unfinishedTransactionIsDroppedWhenAnEpochOpens() throws Exception {
        ArchiveFixture node = new ArchiveFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"), firstFragment("0-1-2", "lost"));
        node.openEpoch(2, "0-1-1");
        node.appendBatch(2, 1, lastFragment("never"), singleFragment("0-2-2"));
        assertThat(node.readHistory(1)).containsExactly("1:0-1-1=events of 0-1-1", "2:0-2-2=events of 0-2-2");
    }

    @Test
    void resentTransactionReplacesItsIncompleteFragments() throws Exception {
        ArchiveFixture node = new ArchiveFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, firstFragment("0-1-1", "half"));
        node.appendBatch(1, 2, middleFragment("way"), firstFragment("0-1-1", "from "), middleFragment("the "));
        node.appendBatch(1, 3, lastFragment("start"));
        assertThat(node.readHistory(1)).containsExactly("1:0-1-1=from the start");
    }

    @Test
    void adoptedDatabaseIsSequenceNumberZero() {
        ArchiveFixture node = new ArchiveFixture(directory);
        assertThat(node.archive.resolve(position(""))).isEqualTo(new PositionResolution(1, false, false));
        node.openEpoch(1, "0-7-100");
        assertThat(node.archive.committed().seq()).isZero();
        assertThat(node.archive.positionAt(0)).isEqualTo(position("0-7-100"));
        assertThat(node.archive.resolve(position("0-7-100"))).isEqualTo(new PositionResolution(1, false, false));
        assertThat(node.archive.resolve(position("")).dropped()).isTrue();
        assertThat(node.archive.resolve(position("0-7-99")).diverged()).isTrue();
        node.appendBatch(1, 1, singleFragment("0-1-101"));
        assertThat(node.archive.resolve(position("0-7-100"))).isEqualTo(new PositionResolution(1, false, false));
        assertThat(node.archive.resolve(position("")).dropped()).isTrue();
        assertThat(node.archive.resolve(position("0-7-99")).diverged()).isTrue();
        assertThat(node.archive.positionAt(0)).isEqualTo(position("0-7-100"));
    }

    @Test
    void resolvesPositionsInALongHistoryAndDetectsDivergence() throws Exception {
        ArchiveFixture node = longHistory(3000);
        for (long seq : new long[] {0, 1, 2, 63, 64, 511, 512, 513, 1024, 1999, 2000, 2001, 2999, 3000}) {
            String transactionId = seq == 0 ? "" : "0-" + (seq <= 2000 ? 1 : 2) + "-" + seq;
            assertThat(node.archive.resolve(position(transactionId)))
                    .isEqualTo(new PositionResolution(seq + 1, false, false));
            assertThat(node.archive.positionAt(seq)).isEqualTo(position(transactionId));
            if (seq > 0) {
                assertThat(node.archive.seqOf(transactionId(transactionId))).hasValue(seq);
            }
            assertThat(node.archive.resolve(position("0-9-" + (seq + 1))).diverged())
                    .isTrue();
            assertThat(node.archive.seqOf(transactionId("0-9-" + (seq + 1)))).isEmpty();
        }
        PositionResolution ahead = node.archive.resolve(position("0-2-3001"));
        assertThat(ahead.diverged()).isTrue();
        assertThat(ahead.nextSeq()).isEqualTo(3001); // The engine may merely be ahead of this node.
        assertThat(node.archive.resolve(position("0-9-1500")).nextSeq()).isEqualTo(1501);
        assertThat(node.readHistory(2998)).hasSize(3);
        assertThatThrownBy(() -> node.archive.positionAt(3001)).isInstanceOf(IllegalArgumentException.class);
    }

    /**
     * The position must exclude later transactions of the same log entry. Otherwise, an engine that lacks them would
     * never receive them.
     */
    @Test
    void positionWithinABatchExcludesLaterTransactions() {
        ArchiveFixture node = new ArchiveFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"), singleFragment("0-1-2"), singleFragment("0-1-3"));
        node.appendBatch(1, 2, singleFragment("0-1-4"));
        for (int seq = 1; seq <= 4; seq++) {
            assertThat(node.archive.positionAt(seq)).isEqualTo(position("0-1-" + seq));
            assertThat(node.archive.resolve(position("0-1-" + seq)))
                    .isEqualTo(new PositionResolution(seq + 1, false, false));
        }
    }

    /** Creates a history of transactions of about 100 bytes each. Epoch 2 starts at transaction 2001. */
    private ArchiveFixture longHistory(int count) {
        ArchiveFixture node = new ArchiveFixture(directory);
        append(node, count);
        return node;
    }

    private static void append(ArchiveFixture node, int count) {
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
        ArchiveFixture node = longHistory(3000);
        node.archive.compact(1700, Long.MAX_VALUE);
        long firstSeq = node.archive.firstSeq();
        assertThat(firstSeq).isBetween(1000L, 1701L);
        assertThat(node.archive.resolve(position("0-1-5")).dropped()).isTrue();
        assertThat(node.archive.resolve(position("")).dropped()).isTrue();
        assertThat(node.archive.resolve(position("0-1-" + (firstSeq - 1))))
                .isEqualTo(new PositionResolution(firstSeq, false, false));
        assertThat(node.archive.resolve(position("0-1-1800"))).isEqualTo(new PositionResolution(1801, false, false));
        assertThat(node.readHistory(firstSeq)).hasSize((int) (3001 - firstSeq));
        assertThatThrownBy(() -> node.archive.read(firstSeq - 1)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> node.archive.positionAt(5)).isInstanceOf(IllegalStateException.class);
        assertThat(node.archive.formatOf(1)).isEqualTo(ArchiveFixture.bytes("format1"));

        ArchiveFixture restarted = restart(node);
        assertThat(restarted.archive.resolve(position("0-1-1800")))
                .isEqualTo(new PositionResolution(1801, false, false));
        assertThat(restarted.archive.resolve(position("0-1-5")).dropped()).isTrue();
    }

    @Test
    void compactionStopsAtTheGivenLogIndex() {
        ArchiveFixture node = longHistory(3000);
        node.archive.compact(3000, 1000);
        assertThat(node.archive.firstSeq()).isBetween(2L, 1001L);
        assertThat(node.archive.indexBefore(Long.MIN_VALUE)).isZero();
        assertThat(node.archive.indexBefore(Long.MAX_VALUE)).isBetween(2000L, 4000L);
    }

    private ArchiveFixture restart(ArchiveFixture node) {
        node.log.saveSnapshot();
        return node.restarted(directory);
    }

    @Test
    void restartAtAnyPointYieldsTheSameHistory() throws Exception {
        for (int crashAfter = 0; crashAfter <= 6; crashAfter++) {
            for (int snapshotAfter = -1; snapshotAfter <= crashAfter; snapshotAfter++) {
                Path files = directory.resolve(crashAfter + "-" + snapshotAfter);
                ArchiveFixture node = new ArchiveFixture(files);
                List<Runnable> steps = steps(node);
                for (int i = 0; i < crashAfter; i++) {
                    if (i == snapshotAfter) {
                        node.log.saveSnapshot();
                    }
                    steps.get(i).run();
                }
                ArchiveFixture restarted = node.restarted(files);
                steps(restarted).subList(crashAfter, steps.size()).forEach(Runnable::run);
                assertThat(restarted.readHistory(1))
                        .as("crash after %s, snapshot after %s", crashAfter, snapshotAfter)
                        .containsExactly("1:0-1-1=events of 0-1-1", "2:0-1-2=large", "3:0-2-3=events of 0-2-3");
                assertThat(restarted.archive.committed())
                        .usingRecursiveComparison()
                        .ignoringFields("digest")
                        .isEqualTo(new CommitPoint(3, 2, "fake", position("0-2-3"), 5000, 6, 0));
                assertThat(restarted.archive.openEpoch().batchCount()).isEqualTo(1);
            }
        }
    }

    private static List<Runnable> steps(ArchiveFixture node) {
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
        ArchiveFixture node = new ArchiveFixture(intactDirectory);
        append(node, 2500);
        node.log.saveSnapshot();
        Path file = onlyFile(intactDirectory);
        byte[] content = Files.readAllBytes(file);
        assertThat(content.length).isGreaterThan(500);
        ArchiveFixture current = node;
        for (int i = 0; i < content.length; i++) {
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

    private static void assertLookupsWork(ArchiveFixture node, int offset) {
        assertThat(node.archive.committed().seq()).isEqualTo(2500);
        assertThat(node.archive.resolve(position("0-2-2100")))
                .as("index truncated or corrupted at byte %s", offset)
                .isEqualTo(new PositionResolution(2101, false, false));
        assertThat(node.archive.positionAt(40)).isEqualTo(position("0-1-40"));
        assertThat(node.archive.formatOf(2)).isEqualTo(ArchiveFixture.bytes("format2"));
    }

    private static Path onlyFile(Path files) throws Exception {
        try (Stream<Path> found = Files.list(files)) {
            return found.toList().get(0);
        }
    }

    @Test
    void nodeStartedFromASnapshotKnowsItsPositionButNoEarlierHistory() throws Exception {
        ArchiveFixture other = longHistory(700);
        other.log.saveSnapshot();
        ArchiveFixture lateJoiner = new ArchiveFixture(directory.resolve("late"));
        lateJoiner.log.installSnapshot(other.log);
        ArchiveFixture node = lateJoiner.restarted(directory.resolve("late"));
        assertThat(node.archive.committed().seq()).isEqualTo(700);
        assertThat(node.archive.resolve(position("0-1-700"))).isEqualTo(new PositionResolution(701, false, false));
        assertThat(node.archive.resolve(position("0-1-699")).dropped()).isTrue();
        node.appendBatch(1, 701, singleFragment("0-1-701"));
        assertThat(node.archive.resolve(position("0-1-700"))).isEqualTo(new PositionResolution(701, false, false));
        assertThat(node.readHistory(701)).containsExactly("701:0-1-701=events of 0-1-701");
        assertThat(node.archive.formatOf(1)).isEqualTo(ArchiveFixture.bytes("format1"));
    }

    @Test
    void logThatStartsWithinATransactionIsReadableAfterThatTransaction() throws Exception {
        ArchiveFixture other = new ArchiveFixture(directory.resolve("other"));
        other.log.elect(1);
        other.openEpoch(1, "");
        other.appendBatch(1, 1, firstFragment("0-1-1", "begin"));
        other.log.saveSnapshot();
        ArchiveFixture lateJoiner = new ArchiveFixture(directory.resolve("late"));
        lateJoiner.log.installSnapshot(other.log);
        ArchiveFixture node = lateJoiner.restarted(directory.resolve("late"));
        node.appendBatch(1, 2, lastFragment("end"));
        node.appendBatch(1, 3, singleFragment("0-1-2"));
        assertThat(node.archive.resolve(position("0-1-1"))).isEqualTo(new PositionResolution(2, false, false));
        assertThat(node.readHistory(2)).containsExactly("2:0-1-2=events of 0-1-2");
    }

    @Test
    void waitersCompleteOnCommitOrAtTheEndOfTheEpoch() {
        ArchiveFixture node = new ArchiveFixture(directory);
        node.log.elect(1);
        node.openEpoch(1, "");
        CompletionStage<Boolean> firstCommitted = node.archive.whenCommitted(transactionId("0-1-1"));
        CompletionStage<Boolean> secondCommitted = node.archive.whenCommitted(transactionId("0-1-2"));
        CompletionStage<Void> seq2Reached = node.archive.whenSeq(2);
        CompletionStage<Void> entry3Applied = node.archive.whenApplied(3);
        assertThat(firstCommitted.toCompletableFuture()).isNotDone();
        node.appendBatch(1, 1, singleFragment("0-1-1"));
        assertThat(firstCommitted.toCompletableFuture()).isCompletedWithValue(true);
        assertThat(node.archive.isCommitted(transactionId("0-1-1"))).isTrue();
        assertThat(node.archive.isCommitted(transactionId("0-5-1"))).isFalse();
        assertThat(secondCommitted.toCompletableFuture()).isNotDone();
        assertThat(seq2Reached.toCompletableFuture()).isNotDone();
        node.log.depose(false);
        assertThat(secondCommitted.toCompletableFuture()).isCompletedWithValue(false);
        assertThat(node.archive.whenCommitted(transactionId("0-1-9")).toCompletableFuture())
                .isCompletedWithValue(false);
        node.openEpoch(2, "0-1-1");
        node.appendBatch(2, 1, singleFragment("0-2-2"));
        assertThat(seq2Reached.toCompletableFuture()).isDone();
        assertThat(entry3Applied.toCompletableFuture()).isDone();
        assertThat(node.events).containsExactly("leader 1", "not leader 1");
    }

    @Test
    void commitIsPublishedBeforeWaitersAreNotified() throws Exception {
        ArchiveFixture node = new ArchiveFixture(directory);
        node.log.elect(1);
        node.openEpoch(1, "");
        List<Long> seqs = new ArrayList<>();
        for (String transactionId : List.of("0-1-1", "0-1-2")) {
            node.archive
                    .whenCommitted(transactionId(transactionId))
                    .thenAccept(committed -> seqs.add(node.archive.committed().seq()));
        }

        node.appendBatch(1, 1, singleFragment("0-1-1"), singleFragment("0-1-2"));

        assertThat(seqs).containsExactly(2L, 2L);
    }

    @Test
    void entryThatCannotBeReadStopsTheArchive() throws Exception {
        ArchiveFixture node = new ArchiveFixture(directory);
        node.openEpoch(1, "");
        node.appendBatch(1, 1, singleFragment("0-1-1"));
        node.log.receive(1, ByteBuffer.wrap(new byte[] {2, 9}));
        node.appendBatch(1, 2, singleFragment("0-1-2"));
        assertThat(node.events)
                .hasSize(1)
                .first()
                .asString()
                .contains("fatal log entry", "cannot be applied: log entry of kind 2 and version 9");
        assertThat(node.archive.committed().seq()).isEqualTo(1);
        assertThatThrownBy(node.archive::takeSnapshot).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void waiterDoesNotMissAnOutcomeThatArrivesWhileItRegisters() {
        ArchiveFixture node = new ArchiveFixture(directory);
        node.log.elect(1);
        node.openEpoch(1, "");

        assertThat(node.archive.whenCommitted(
                        new RacingId("0-1-1", () -> node.appendBatch(1, 1, singleFragment("0-1-1")))))
                .isCompletedWithValue(true);
        assertThat(node.archive.whenCommitted(new RacingId("0-1-2", () -> node.archive.onNotLeader(1))))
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
        ArchiveFixture original = new ArchiveFixture(one);
        ArchiveFixture fork = new ArchiveFixture(two);
        original.openEpoch(1, "");
        fork.openEpoch(1, "");
        LogMark common = original.archive.committed().mark();
        original.appendBatch(1, 1, ArchiveFixture.firstFragment("0-1-1", "one"));
        fork.appendBatch(1, 1, ArchiveFixture.firstFragment("0-1-1", "two"));
        original.log.saveSnapshot();
        original.appendBatch(1, 2, ArchiveFixture.lastFragment("same"));
        LogMark end = original.archive.committed().mark();
        assertThat(fork.archive.relationTo(end)).isEqualTo(LogMark.Relation.AHEAD);

        fork.appendBatch(1, 2, ArchiveFixture.lastFragment("same"));
        fork.openEpoch(2, "0-1-1");
        assertThat(fork.archive.relationTo(common)).isEqualTo(LogMark.Relation.CONTAINED);
        assertThat(fork.archive.relationTo(end)).isEqualTo(LogMark.Relation.DIVERGED);
        fork.archive.compact(Long.MAX_VALUE, Long.MAX_VALUE);
        assertThat(fork.archive.relationTo(end)).isEqualTo(LogMark.Relation.DROPPED);
        assertThat(original.restarted(one).archive.committed().mark()).isEqualTo(LogMark.parse(end.text()));
    }
}
