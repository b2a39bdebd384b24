package io.shareddb.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.segment.MemoryDisk.Tearing;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Crashes a fixed workload of appends, syncs, truncations, term changes, snapshots and segment rolls at every disk
 * operation and at every byte of every write. Each crash keeps none, some or all of the unsynced data. Recovery must
 * find all durable data, and nothing that was never written.
 */
@Tag(Tags.SLOW)
class CrashEverywhereTest {
    private static final List<NodeId> MEMBERS = List.of(new NodeId("a"), new NodeId("b"), new NodeId("c"));
    private static final int SEGMENT_BYTES = 1024;

    /** The state that the workload had made durable when it stopped, and the changes that were in progress. */
    private static final class ExpectedState {
        final List<String> written = new ArrayList<>();
        int durableCount;
        long term;
        long nextTerm;
        long snapshotIndex;
        long nextSnapshotIndex;

        /** The number of records that remain after the truncation in progress, or -1 if there is none. */
        int truncatingTo = -1;
    }

    private static void runWorkload(Disk disk, ExpectedState expected) throws IOException {
        TermStore terms = TermStore.open(disk);
        SnapshotMetadataStore snapshots = SnapshotMetadataStore.open(disk);
        saveTerm(terms, expected, 1);
        SegmentLog log =
                SegmentLog.open(disk, SEGMENT_BYTES, Runnable::run, Position.START, false, (entry, location) -> {});
        append(log, expected, 1, 6);
        sync(log, expected);
        append(log, expected, 1, 5);
        sync(log, expected);
        saveSnapshot(log, snapshots, expected, 8);
        append(log, expected, 1, 3);
        saveTerm(terms, expected, 2);
        truncate(log, expected, 10);
        append(log, expected, 2, 8);
        log.write();
        append(log, expected, 2, 8);
        sync(log, expected);
        truncate(log, expected, 11);
        saveTerm(terms, expected, 3);
        append(log, expected, 3, 12);
        sync(log, expected);
        saveSnapshot(log, snapshots, expected, 20);
        log.deleteUpTo(8);
        append(log, expected, 3, 1);
        sync(log, expected);
        append(log, expected, 3, 2);
        log.write();
    }

    private static void saveTerm(TermStore terms, ExpectedState expected, long term) throws IOException {
        expected.nextTerm = term;
        terms.save(new TermStore.State(
                "test", MEMBERS.get(0), true, MEMBERS, MEMBERS, term, Optional.of(MEMBERS.get((int) term % 3))));
        expected.term = term;
    }

    private static void append(SegmentLog log, ExpectedState expected, long term, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            String text = "entry " + (log.lastIndex() + 1) + " of term " + term + "-".repeat(i * 7 % 40);
            expected.written.add(text);
            log.append(log.lastIndex() + 1, term, 1, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
            // Starting a new segment syncs the previous one.
            expected.durableCount = Math.max(expected.durableCount, (int) log.durableIndex());
        }
    }

    private static void sync(SegmentLog log, ExpectedState expected) throws IOException {
        log.sync();
        expected.durableCount = expected.written.size();
    }

    private static void truncate(SegmentLog log, ExpectedState expected, long from) throws IOException {
        expected.truncatingTo = (int) from - 1;
        log.truncateFrom(from);
        expected.written.subList((int) from - 1, expected.written.size()).clear();
        expected.durableCount = Math.min(expected.durableCount, (int) from - 1);
        expected.truncatingTo = -1;
    }

    private static void saveSnapshot(
            SegmentLog log, SnapshotMetadataStore snapshots, ExpectedState expected, long index) throws IOException {
        expected.nextSnapshotIndex = index;
        snapshots.save(new SnapshotMetadataStore.StoredSnapshot(
                new Position(readRecord(log, index).term(), index),
                false,
                0,
                MEMBERS,
                MEMBERS,
                ByteBuffer.allocate(3)));
        expected.snapshotIndex = index;
    }

    @Test
    void recoveryKeepsSyncedRecordsAndInventsNone() throws Exception {
        MemoryDisk healthyDisk = new MemoryDisk("healthy");
        runWorkload(healthyDisk, new ExpectedState());
        long operations = healthyDisk.operations();
        assertThat(operations).isGreaterThan(40);
        int checked = 0;
        for (long operation = 0; operation <= operations; operation++) {
            int writeBytes = 0;
            for (int bytes = 0; bytes <= writeBytes; bytes++) {
                for (Tearing tearing : Tearing.values()) {
                    writeBytes = crash(operation, bytes, tearing);
                    checked++;
                }
            }
        }
        assertThat(checked).isGreaterThan(10_000);
    }

    /** Crashes the workload at one point and verifies recovery. Returns the size of the interrupted write. */
    private static int crash(long operation, int bytes, Tearing tearing) throws IOException {
        String description = "crash at operation " + operation + ", byte " + bytes + ", " + tearing;
        MemoryDisk disk = new MemoryDisk("disk");
        ExpectedState expected = new ExpectedState();
        disk.failAfter(operation, bytes);
        try {
            runWorkload(disk, expected);
        } catch (MemoryDisk.Fault e) {
            // The injected fault is expected.
        }
        disk.crash(new Random(operation * 31 + bytes), tearing);
        try {
            check(disk, expected, description);
        } catch (RuntimeException e) {
            throw new AssertionError(description, e);
        }
        return disk.failedWriteBytes();
    }

    private static void check(MemoryDisk disk, ExpectedState expected, String description) throws IOException {
        long term = TermStore.open(disk).state().map(TermStore.State::term).orElse(0L);
        assertThat(term).as(description).isIn(expected.term, expected.nextTerm);
        Optional<SnapshotMetadataStore.StoredSnapshot> snapshot =
                SnapshotMetadataStore.open(disk).metadata();
        long recoveredSnapshotIndex = snapshot.map(m -> m.position().index()).orElse(0L);
        assertThat(recoveredSnapshotIndex).as(description).isIn(expected.snapshotIndex, expected.nextSnapshotIndex);
        Position base =
                snapshot.map(SnapshotMetadataStore.StoredSnapshot::position).orElse(Position.START);
        SegmentLog log = SegmentLog.open(disk, SEGMENT_BYTES, Runnable::run, base, false, (entry, location) -> {});
        int minLastIndex = expected.truncatingTo < 0
                ? expected.durableCount
                : Math.min(expected.durableCount, expected.truncatingTo);
        assertThat(log.lastIndex()).as(description).isBetween((long) minLastIndex, (long) expected.written.size());
        SegmentReader reader = log.reader(log.firstIndex());
        for (@Nullable LogRecord entry = reader.next(); entry != null; entry = reader.next()) {
            String text = StandardCharsets.UTF_8.decode(entry.payload()).toString();
            assertThat(text).as(description).isEqualTo(expected.written.get((int) entry.index() - 1));
        }
        // The recovered log must accept new records.
        long next = log.lastIndex() + 1;
        log.append(next, 9, 1, ByteBuffer.allocate(10));
        log.sync();
        assertThat(readRecord(log, next).term()).as(description).isEqualTo(9);
    }

    private static LogRecord readRecord(SegmentLog log, long index) throws IOException {
        return Objects.requireNonNull(log.reader(index).next());
    }
}
