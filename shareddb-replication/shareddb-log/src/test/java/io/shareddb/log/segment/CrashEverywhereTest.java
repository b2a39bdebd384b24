package io.shareddb.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.segment.MemoryDisk.Tearing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Crashes a fixed workload of appends, syncs, truncations, term changes, snapshots and segment rolls at every disk
 * operation and at every byte of every write. Each crash keeps none, some or all of the unsynced data. Recovery must
 * find all durable data, and nothing that was never written.
 */
class CrashEverywhereTest {
    private static final List<NodeId> MEMBERS = List.of(new NodeId("a"), new NodeId("b"), new NodeId("c"));
    private static final int SEGMENT_BYTES = 1024;

    /** The state that the workload had made durable when it stopped, and the changes that were in progress. */
    private static final class Promises {
        final List<String> written = new ArrayList<>();
        int durable;
        long term;
        long nextTerm;
        long marker;
        long nextMarker;

        /** The number of records that remain after the truncation in progress, or -1 if there is none. */
        int truncatingTo = -1;
    }

    private static void history(Disk disk, Promises promises) throws IOException {
        TermStore terms = TermStore.open(disk);
        MarkerStore markers = MarkerStore.open(disk);
        term(terms, promises, 1);
        SegmentLog log =
                SegmentLog.open(disk, SEGMENT_BYTES, Runnable::run, Position.START, false, (entry, location) -> {});
        append(log, promises, 1, 6);
        sync(log, promises);
        append(log, promises, 1, 5);
        sync(log, promises);
        marker(log, markers, promises, 8);
        append(log, promises, 1, 3);
        term(terms, promises, 2);
        truncate(log, promises, 10);
        append(log, promises, 2, 8);
        log.write();
        append(log, promises, 2, 8);
        sync(log, promises);
        truncate(log, promises, 11);
        term(terms, promises, 3);
        append(log, promises, 3, 12);
        sync(log, promises);
        marker(log, markers, promises, 20);
        log.deleteUpTo(8);
        append(log, promises, 3, 1);
        sync(log, promises);
        append(log, promises, 3, 2);
        log.write();
    }

    private static void term(TermStore terms, Promises promises, long term) throws IOException {
        promises.nextTerm = term;
        terms.save(new TermStore.State(
                "test", MEMBERS.get(0), true, MEMBERS, MEMBERS, term, Optional.of(MEMBERS.get((int) term % 3))));
        promises.term = term;
    }

    private static void append(SegmentLog log, Promises promises, long term, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            String text = "entry " + (log.lastIndex() + 1) + " of term " + term + "-".repeat(i * 7 % 40);
            promises.written.add(text);
            log.append(log.lastIndex() + 1, term, 1, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
            // Starting a new segment syncs the previous one.
            promises.durable = Math.max(promises.durable, (int) log.durableIndex());
        }
    }

    private static void sync(SegmentLog log, Promises promises) throws IOException {
        log.sync();
        promises.durable = promises.written.size();
    }

    private static void truncate(SegmentLog log, Promises promises, long from) throws IOException {
        promises.truncatingTo = (int) from - 1;
        log.truncateFrom(from);
        promises.written.subList((int) from - 1, promises.written.size()).clear();
        promises.durable = Math.min(promises.durable, (int) from - 1);
        promises.truncatingTo = -1;
    }

    private static void marker(SegmentLog log, MarkerStore markers, Promises promises, long index) throws IOException {
        promises.nextMarker = index;
        markers.save(new MarkerStore.Marker(
                new Position(log.read(index).term(), index), false, 0, MEMBERS, MEMBERS, ByteBuffer.allocate(3)));
        promises.marker = index;
    }

    @Test
    void whatWasSyncedIsThereAndNothingElseIsMadeUp() throws Exception {
        MemoryDisk whole = new MemoryDisk("whole");
        history(whole, new Promises());
        long operations = whole.operations();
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
        String where = "crash at operation " + operation + ", byte " + bytes + ", " + tearing;
        MemoryDisk disk = new MemoryDisk("disk");
        Promises promises = new Promises();
        disk.failAfter(operation, bytes);
        try {
            history(disk, promises);
        } catch (MemoryDisk.Fault e) {
            // The injected fault is expected.
        }
        disk.crash(new Random(operation * 31 + bytes), tearing);
        try {
            check(disk, promises, where);
        } catch (RuntimeException e) {
            throw new AssertionError(where, e);
        }
        return disk.failedWriteBytes();
    }

    private static void check(MemoryDisk disk, Promises promises, String where) throws IOException {
        long term = TermStore.open(disk).state().map(TermStore.State::term).orElse(0L);
        assertThat(term).as(where).isIn(promises.term, promises.nextTerm);
        Optional<MarkerStore.Marker> marker = MarkerStore.open(disk).marker();
        long markerIndex = marker.map(m -> m.position().index()).orElse(0L);
        assertThat(markerIndex).as(where).isIn(promises.marker, promises.nextMarker);
        Position base = marker.map(MarkerStore.Marker::position).orElse(Position.START);
        SegmentLog log = SegmentLog.open(disk, SEGMENT_BYTES, Runnable::run, base, false, (entry, location) -> {});
        int least = promises.truncatingTo < 0 ? promises.durable : Math.min(promises.durable, promises.truncatingTo);
        assertThat(log.lastIndex()).as(where).isBetween((long) least, (long) promises.written.size());
        SegmentReader reader = log.reader(log.firstIndex());
        for (@Nullable LogRecord entry = reader.next(); entry != null; entry = reader.next()) {
            String text = StandardCharsets.UTF_8.decode(entry.payload()).toString();
            assertThat(text).as(where).isEqualTo(promises.written.get((int) entry.index() - 1));
        }
        // The recovered log must accept new records.
        long next = log.lastIndex() + 1;
        log.append(next, 9, 1, ByteBuffer.allocate(10));
        log.sync();
        assertThat(log.read(next).term()).as(where).isEqualTo(9);
    }
}
