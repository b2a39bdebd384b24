package io.shareddb.engine.postgresql.managed;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.postgresql.process.Postmaster;
import io.shareddb.engine.postgresql.replication.WalCapture;
import io.shareddb.engine.postgresql.wal.Timeline;
import io.shareddb.log.io.Folders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks ADR 21. The fake server fails any test in which a stored image lacks its catalog rows. */
class SlotRecorderTest {
    private static final Timeline TIMELINE = new Timeline(2, 7);
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Duration GRACE = Duration.ofMinutes(1);
    private static final long XID_EPOCH = 1L << 32;

    @TempDir
    Path data;

    private final FakeServer server = new FakeServer();
    private SlotRecorder recorder;
    private long nanos;
    private int checkpoints;

    @BeforeEach
    void start() throws IOException {
        Files.createDirectories(SlotImage.directory(data, WalCapture.NAME));
        recorder = newRecorder(17);
        recorder.update(false);
    }

    @Test
    void newSlotIsStoredAtOnce() {
        setSlot("a", 700, 10);
        recorder.update(false);
        assertThat(stored()).containsExactly("a at 10");
        assertThat(server.table.get(0).timeline()).isEqualTo(TIMELINE);
        assertThat(server.retained).isEqualTo(700);
        assertThat(checkpoints).isOne();
    }

    @Test
    void positionIsStoredEveryFiveSecondsOrOnDemand() {
        storeSlot("a", 700, 10);
        setSlot("a", 700, 20);
        updateAfter(INTERVAL.minusNanos(1));
        assertThat(stored()).containsExactly("a at 10");
        updateAfter(Duration.ofNanos(1));
        assertThat(stored()).containsExactly("a at 20");

        setSlot("a", 700, 30);
        recorder.update(true);
        assertThat(stored()).containsExactly("a at 30");
        assertThat(checkpoints).isOne();
    }

    @Test
    void idleSlotKeepsItsRowsWithoutFurtherWrites() {
        storeSlot("a", 700, 10);
        updateAfter(Duration.ofDays(1));
        updateAfter(Duration.ofDays(1));
        assertThat(server.writes).isOne();
        assertThat(server.retained).isEqualTo(700);
    }

    @Test
    void droppedSlotIsRemovedAtOnce() throws IOException {
        storeSlot("a", 700, 10);
        storeSlot("b", 800, 20);
        dropSlot("a");
        recorder.update(false);
        assertThat(stored()).containsExactly("b at 20");
    }

    @Test
    void recreatedSlotIsStoredAtOnceWithANewIdentity() throws IOException {
        storeSlot("a", 700, 10);
        String formerId = server.table.get(0).id();
        dropSlot("a");
        setSlot("a", 700, 10);
        recorder.update(false);
        assertThat(server.table.get(0).id()).isNotEqualTo(formerId);
        assertThat(checkpoints).isEqualTo(2);
    }

    @Test
    void incompleteSlotIsStoredAsSoonAsItIsComplete() throws IOException {
        Files.createDirectory(SlotImage.directory(data, "a"));
        recorder.update(true);
        assertThat(stored()).isEmpty();
        setSlot("a", 700, 10);
        recorder.update(false);
        assertThat(stored()).containsExactly("a at 10");
    }

    @Test
    void unreadableSlotIsNotTreatedAsDropped() throws IOException {
        storeSlot("a", 700, 10);
        Files.delete(SlotImage.directory(data, "a").resolve("state"));
        recorder.update(true);
        assertThat(stored()).containsExactly("a at 10");
    }

    @Test
    void lostSlotStaysStoredButRetainsNoRows() throws IOException {
        storeSlot("a", 700, 10);
        storeSlot("b", 800, 20);
        server.table.get(0).asLost().write(data);
        recorder.update(true);
        updateAfter(GRACE.plus(INTERVAL));
        assertThat(server.table).extracting(SlotImage::isLost).containsExactly(true, false);
        assertThat(server.retained).isEqualTo(800);
    }

    @Test
    void rowsOfAReplacedImageRemainUntilFollowersHaveHadTimeToAdvance() {
        storeSlot("a", 700, 10);
        storeSlot("a", 800, 20);
        updateAfter(GRACE);
        assertThat(server.retained).isEqualTo(700);
        updateAfter(INTERVAL);
        assertThat(server.retained).isEqualTo(800);
    }

    @Test
    void allRowsAreReleasedAfterTheLastSlotIsDropped() throws IOException {
        storeSlot("a", 700, 10);
        dropSlot("a");
        recorder.update(false);
        assertThat(stored()).isEmpty();
        updateAfter(GRACE);
        assertThat(server.retained).isEqualTo(700);
        updateAfter(INTERVAL);
        assertThat(server.retained).isZero();
    }

    @Test
    void oldestSlotIsFoundAcrossATransactionIdWraparound() {
        server.recentXid = 2 * XID_EPOCH + 100;
        setSlot("after", 2 * XID_EPOCH + 50, 20);
        storeSlot("before", 2 * XID_EPOCH - 50, 10);
        assertThat(stored()).containsExactly("after at 20", "before at 10");
        assertThat(server.retained).isEqualTo(2 * XID_EPOCH - 50);
    }

    @Test
    void slotIsNotStoredUntilTheEngineRetainsItsRows() {
        server.receivesFeedback = false;
        storeSlot("a", 700, 10);
        assertThat(stored()).isEmpty();
        server.receivesFeedback = true;
        recorder.update(false);
        assertThat(stored()).containsExactly("a at 10");
    }

    @Test
    void slotThatAdvancesBeforeItsRowsAreRetainedIsReadAgain() {
        server.beforeFeedback = () -> setSlot("a", 800, 20); // A vacuum may now remove the rows of 700.
        storeSlot("a", 700, 10);
        assertThat(server.table).extracting(SlotImage::catalogXmin).containsExactly(800);
    }

    @Test
    void olderSlotThatAppearsDuringAnUpdateIsStoredWithItsRows() {
        server.beforeFeedback = () -> setSlot("b", 600, 5); // As by pg_copy_logical_replication_slot.
        storeSlot("a", 700, 10);
        assertThat(stored()).containsExactly("a at 10", "b at 5");
        assertThat(server.retained).isEqualTo(600);
    }

    @Test
    void slotThatCouldNotBeStoredIsNotConfirmed() {
        server.write = WriteResult.ROLLED_BACK;
        setSlot("a", 700, 10);
        assertThat(recorder.update(false)).isFalse();

        server.write = WriteResult.COMMITTED;
        assertThat(recorder.update(false)).isTrue();
        assertThat(recorder.update(false)).isTrue();
    }

    @Test
    void storedSlotIsConfirmedAlthoughItsNewPositionCouldNotBeStored() {
        storeSlot("a", 700, 10);
        server.write = WriteResult.ROLLED_BACK;
        setSlot("a", 700, 20);

        assertThat(recorder.update(true)).isTrue();
        assertThat(recorder.update(true)).isTrue();
    }

    @Test
    void failedWriteKeepsTheRowsOfTheStoredImageAndIsRetried() {
        storeSlot("a", 700, 10);
        server.write = WriteResult.ROLLED_BACK;
        storeSlot("a", 800, 20);
        updateAfter(GRACE.plus(INTERVAL));
        assertThat(server.retained).isEqualTo(700);

        server.write = WriteResult.COMMITTED;
        recorder.update(false);
        assertThat(stored()).containsExactly("a at 20");
    }

    @Test
    void imageWhoseCommitSeemedToFailKeepsItsRows() {
        server.write = WriteResult.ANSWER_LOST;
        storeSlot("a", 700, 10);
        server.write = WriteResult.COMMITTED;
        storeSlot("a", 800, 20);
        assertThat(stored()).containsExactly("a at 20");
        assertThat(server.retained).isEqualTo(700);
    }

    @Test
    void imageReplacedByACommitThatSeemedToFailGetsItsGracePeriod() {
        storeSlot("a", 700, 10);
        server.write = WriteResult.ANSWER_LOST;
        storeSlot("a", 800, 20);

        updateAfter(INTERVAL);

        assertThat(server.retained).isEqualTo(700);
    }

    @Test
    void promotedNodeReplacesTheImagesOfTheFormerTimelineWithoutRetainingTheirRows() throws IOException {
        setSlot("a", 700, 10);
        server.table = List.of(SlotImage.read(data, "a", 10, new Timeline(1, 3)).orElseThrow());
        setSlot("a", 800, 20);
        newRecorder(17).update(false);
        assertThat(server.table).extracting(SlotImage::timeline).containsExactly(TIMELINE);
        assertThat(server.retained).isEqualTo(800);
    }

    @ParameterizedTest
    @CsvSource({"15, 0", "16, 0", "17, 1", "18, 1"})
    void slotsAreStoredFromVersion17(int major, int images) {
        setSlot("a", 700, 10);
        newRecorder(major).update(true);
        assertThat(server.table).hasSize(images);
    }

    @Test
    void warningEndsAfterItsSlotIsDropped() throws IOException {
        recorder = newRecorder(16); // This version stores no image, so only the warning causes the second query.
        server.warning = "the replication slot a has lost changes";
        storeSlot("a", 700, 10);
        assertThat(recorder.warning()).isEqualTo(server.warning);
        dropSlot("a");
        server.warning = "";
        updateAfter(INTERVAL);
        assertThat(recorder.warning()).isEmpty();
    }

    private SlotRecorder newRecorder(int major) {
        return new SlotRecorder(server, data, major, TIMELINE, () -> checkpoints++, () -> nanos);
    }

    private void updateAfter(Duration delay) {
        nanos += delay.toNanos();
        recorder.update(false);
    }

    private List<String> stored() {
        return server.table.stream()
                .map(slot -> slot.name() + " at " + slot.confirmedLsn())
                .toList();
    }

    private void storeSlot(String name, long catalogXmin, long confirmedLsn) {
        setSlot(name, catalogXmin, confirmedLsn);
        recorder.update(true);
    }

    /** Creates or advances a persistent slot. {@link SlotImage} describes the layout of its file. */
    private void setSlot(String name, long catalogXmin, long confirmedLsn) {
        byte[] state = new byte[200];
        ByteBuffer.wrap(state).order(ByteOrder.LITTLE_ENDIAN).putInt(92, (int) catalogXmin);
        try {
            Files.write(Files.createDirectories(SlotImage.directory(data, name)).resolve("state"), state);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.positions.put(name, confirmedLsn);
    }

    private void dropSlot(String name) throws IOException {
        Folders.delete(SlotImage.directory(data, name));
        server.positions.remove(name);
    }

    private enum WriteResult {
        COMMITTED,
        ROLLED_BACK,
        ANSWER_LOST
    }

    private final class FakeServer implements SlotRecorder.Server {
        private final Map<String, Long> positions = new TreeMap<>();
        private List<SlotImage> table = List.of();
        private WriteResult write = WriteResult.COMMITTED;
        private Runnable beforeFeedback = () -> {};
        private boolean receivesFeedback = true;
        private String warning = "";
        private long recentXid = 1_000;
        private long requested;
        private long retained;
        private int writes;

        @Override
        public String warning() {
            return warning;
        }

        @Override
        public List<Map.Entry<String, Long>> positions() {
            return List.copyOf(positions.entrySet());
        }

        @Override
        public List<SlotImage> readTable() {
            return table;
        }

        @Override
        public void writeTable(List<SlotImage> slots) {
            writes++;
            if (write != WriteResult.ROLLED_BACK) {
                table = List.copyOf(slots);
                assertCoversTable(retained);
            }
            if (write != WriteResult.COMMITTED) {
                throw new EngineException("the connection was lost");
            }
        }

        @Override
        public long recentXid() {
            return recentXid;
        }

        @Override
        public void retainCatalogRows(long xid) {
            assertCoversTable(xid);
            requested = xid;
            if (xid == 0) { // The recorder does not wait for a release.
                retained = 0;
            }
        }

        @Override
        public String retainedXid() {
            return retained == 0 ? "" : Long.toString(retained % XID_EPOCH);
        }

        @Override
        public void await(Postmaster.Condition condition) throws IOException {
            for (int polls = 0; !condition.holds(); polls++) {
                assertThat(polls).as("the wait must have a timeout").isLessThan(1_000);
                if (receivesFeedback) {
                    beforeFeedback.run();
                    retained = requested;
                } else {
                    nanos += Duration.ofSeconds(1).toNanos();
                }
            }
        }

        private void assertCoversTable(long xid) {
            assertThat(table)
                    .filteredOn(slot -> !slot.isLost() && slot.timeline().equals(TIMELINE))
                    .allMatch(slot -> xid != 0 && slot.catalogXmin() - (int) xid >= 0, "needs no row before " + xid);
        }
    }
}
