package io.shareddb.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.LogSegment;
import io.shareddb.log.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentLogTest {
    private static final int SEGMENT_BYTES = 1024;

    private final MemoryDisk disk = new MemoryDisk("disk");

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }

    private static SegmentLog open(Disk disk) throws IOException {
        return open(disk, Position.START, false);
    }

    private static SegmentLog open(Disk disk, Position base, boolean reseeded) throws IOException {
        return SegmentLog.open(disk, SEGMENT_BYTES, Runnable::run, base, reseeded, (entry, location) -> {});
    }

    private static void append(SegmentLog log, long term, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            long index = log.lastIndex() + 1;
            log.append(index, term, 1, bytes("entry " + index + " of term " + term));
        }
    }

    private static List<String> read(SegmentLog log, long from) throws IOException {
        List<String> texts = new ArrayList<>();
        SegmentReader reader = log.reader(from);
        for (LogRecord entry = reader.next(); entry != null; entry = reader.next()) {
            texts.add(text(entry.payload()));
        }
        return texts;
    }

    @Test
    void recordsAreReadBackAcrossSegmentsAfterReopening() throws Exception {
        try (SegmentLog log = open(disk)) {
            append(log, 1, 100);
            log.sync();
            assertThat(read(log, 1)).hasSize(100);
        }
        try (SegmentLog log = open(disk)) {
            assertThat(firstIndexes(log)).hasSizeGreaterThan(5);
            assertThat(log.lastIndex()).isEqualTo(100);
            assertThat(read(log, 95)).first().isEqualTo("entry 95 of term 1");
            for (long index = 1; index <= 100; index++) {
                assertThat(text(readRecord(log, index).payload())).isEqualTo("entry " + index + " of term 1");
            }
        }
    }

    @Test
    void failureToOpenASegmentIsCorruptionOnlyIfItIndicatesDamage() throws Exception {
        try (SegmentLog log = open(disk)) {
            append(log, 1, 100);
            log.sync();
        }
        for (String file : disk.list()) {
            if (Segment.firstIndex(file).isEmpty()) {
                continue;
            }
            for (IOException harmless : List.of(
                    new AccessDeniedException(file), new FileSystemException(file, null, "Too many open files"))) {
                disk.failNextOpen(file, harmless);
                assertThatThrownBy(() -> open(disk)).isSameAs(harmless);
            }
            for (IOException damage :
                    List.of(new NoSuchFileException(file), new FileSystemException(file, null, "Input/output error"))) {
                disk.failNextOpen(file, damage);
                assertThatThrownBy(() -> open(disk)).isInstanceOf(LogCorruptException.class);
            }
        }
        try (SegmentLog log = open(disk)) {
            assertThat(read(log, 1)).hasSize(100);
        }
    }

    @Test
    void recordsAreReadBackFromRealDirectory(@TempDir Path directory) throws Exception {
        try (Disk real = DirectoryDisk.open(directory);
                SegmentLog log = open(real)) {
            append(log, 1, 50);
            log.truncateFrom(40);
            append(log, 2, 20);
            log.sync();
        }
        try (Disk real = DirectoryDisk.open(directory);
                SegmentLog log = open(real)) {
            assertThat(read(log, 38))
                    .startsWith("entry 38 of term 1", "entry 39 of term 1", "entry 40 of term 2")
                    .last()
                    .isEqualTo("entry 59 of term 2");
        }
    }

    @Test
    void readerSeesWrittenButNotBufferedRecords() throws Exception {
        try (SegmentLog log = open(disk)) {
            append(log, 1, 3);
            SegmentReader reader = log.reader(1);
            assertThat(reader.next()).isNull();
            log.write();
            assertThat(reader.next()).isNotNull();
            append(log, 1, 1);
            assertThat(read(log, 1)).hasSize(3);
        }
    }

    @Test
    void oversizedRecordGetsItsOwnSegment() throws Exception {
        try (SegmentLog log = open(disk)) {
            append(log, 1, 1);
            log.append(2, 1, 1, ByteBuffer.allocate(10_000));
            append(log, 1, 1);
            log.sync();
        }
        try (SegmentLog log = open(disk)) {
            assertThat(readRecord(log, 2).payload().remaining()).isEqualTo(10_000);
            assertThat(text(readRecord(log, 3).payload())).isEqualTo("entry 3 of term 1");
        }
    }

    @Test
    void readByLocationVerifiesTheRecord() throws Exception {
        try (SegmentLog log = open(disk)) {
            Location location = log.append(1, 7, 1, bytes("payload"));
            log.sync();
            assertThat(text(log.read(location, 1, 7))).isEqualTo("payload");
            assertThatThrownBy(() -> log.read(location, 1, 8)).isInstanceOf(LogCorruptException.class);
        }
    }

    @Test
    void deletingOldSegmentsKeepsTheRestReadable() throws Exception {
        try (SegmentLog log = open(disk)) {
            append(log, 1, 100);
            log.sync();
            List<Long> firstIndexes = firstIndexes(log);
            log.deleteUpTo(firstIndexes.get(3));
            assertThat(log.firstIndex()).isEqualTo(firstIndexes.get(3));
            assertThat(read(log, firstIndexes.get(3))).hasSize((int) (101 - firstIndexes.get(3)));
            assertThatThrownBy(() -> log.reader(1).next()).isInstanceOf(IllegalStateException.class);
            log.deleteUpTo(1_000);
            assertThat(firstIndexes(log)).hasSize(1);
        }
    }

    @Test
    void truncationAcrossSegmentsIsImmediatelyDurable() throws Exception {
        try (SegmentLog log = open(disk)) {
            append(log, 1, 100);
            log.sync();
            log.truncateFrom(11);
        }
        disk.crash(new Random(1), MemoryDisk.Tearing.LOSE_ALL);
        try (SegmentLog log = open(disk)) {
            assertThat(log.lastIndex()).isEqualTo(10);
            assertThat(log.lastTerm()).isEqualTo(1);
        }
    }

    @Test
    void damagedDurableRecordIsNotTreatedAsTornTail() throws Exception {
        try (SegmentLog log = open(disk)) {
            append(log, 1, 3);
            log.sync();
            append(log, 1, 3);
            log.sync();
        }
        disk.flipBit(Segment.name(1), SegmentHeader.BYTES + RecordFormat.HEADER_BYTES);
        assertThatThrownBy(() -> open(disk))
                .isInstanceOf(LogCorruptException.class)
                .hasMessageContaining("was on disk");
    }

    @Test
    void damagedSealedSegmentIsDetected() throws Exception {
        try (SegmentLog log = open(disk)) {
            append(log, 1, 100);
            log.sync();
        }
        disk.flipBit(Segment.name(1), SegmentHeader.BYTES + RecordFormat.HEADER_BYTES);
        assertThatThrownBy(() -> open(disk)).isInstanceOf(LogCorruptException.class);
    }

    @Test
    void missingSegmentIsDetected() throws Exception {
        long second;
        try (SegmentLog log = open(disk)) {
            append(log, 1, 100);
            log.sync();
            second = firstIndexes(log).get(1);
        }
        disk.delete(Segment.name(second));
        assertThatThrownBy(() -> open(disk)).isInstanceOf(LogCorruptException.class);
    }

    @Test
    void missingNewestSegmentIsDetectedEvenIfItWasTheOnlyOne() throws Exception {
        try (SegmentLog log = open(disk)) {
            append(log, 1, 100);
            log.sync();
            disk.delete(Segment.name(firstIndexes(log).get(firstIndexes(log).size() - 1)));
        }
        assertThatThrownBy(() -> open(disk))
                .isInstanceOf(LogCorruptException.class)
                .hasMessageContaining(".segment is missing");

        MemoryDisk small = new MemoryDisk("small");
        try (SegmentLog log = open(small)) {
            append(log, 1, 1);
            log.sync();
        }
        small.delete(Segment.name(1));
        assertThatThrownBy(() -> open(small)).isInstanceOf(LogCorruptException.class);
    }

    @Test
    void shortenedNewestSegmentIsDetected() throws Exception {
        try (SegmentLog log = open(disk)) {
            append(log, 1, 3);
            log.sync();
        }
        try (LogFile file = disk.open(Segment.name(1))) {
            file.truncate(SegmentHeader.BYTES + 100);
        }
        assertThatThrownBy(() -> open(disk))
                .isInstanceOf(LogCorruptException.class)
                .hasMessageContaining("damaged at offset " + (SegmentHeader.BYTES + 100));
    }

    @Test
    void damagedOldRecordsAreDetectedOnRead() throws Exception {
        try (SegmentLog log = open(disk)) {
            append(log, 1, 100);
            log.sync();
            disk.flipBit(Segment.name(1), SegmentHeader.BYTES + RecordFormat.HEADER_BYTES);
            assertThatThrownBy(() -> read(log, 1))
                    .isInstanceOf(LogCorruptException.class)
                    .hasMessageContaining("entry 1 at offset 64");
            disk.delete(Segment.name(firstIndexes(log).get(1)));
            log.handles().evict(Segment.name(firstIndexes(log).get(1)));
            assertThatThrownBy(() -> read(log, firstIndexes(log).get(1)))
                    .isInstanceOf(LogCorruptException.class)
                    .hasMessageContaining("cannot read entry");
        }
    }

    @Test
    void logEndingBeforeSnapshotIsCorruptUnlessReseeded() throws Exception {
        try (SegmentLog log = open(disk)) {
            append(log, 1, 10);
            log.sync();
        }
        assertThatThrownBy(() -> open(disk, new Position(1, 11), false)).isInstanceOf(LogCorruptException.class);
        try (SegmentLog log = open(disk, new Position(5, 200), true)) {
            assertThat(log.firstIndex()).isEqualTo(201);
            assertThat(log.lastTerm()).isEqualTo(5);
        }
    }

    @Test
    void appendsSucceedWithoutSpaceForPreallocation() throws Exception {
        disk.limitNewFileSize(SEGMENT_BYTES / 4);
        try (SegmentLog log = open(disk)) {
            append(log, 1, 100);
            log.sync();
            assertThat(firstIndexes(log)).hasSizeGreaterThan(5);
            assertThat(disk.list()).noneMatch(name -> name.endsWith(AtomicFile.TEMPORARY_SUFFIX));
        }
        try (SegmentLog log = open(disk)) {
            assertThat(read(log, 1)).hasSize(100);
        }
    }

    @Test
    void segmentsArePreallocatedOnlyForSmallWrites() throws Exception {
        try (SegmentLog log =
                SegmentLog.open(disk, 4 << 20, Runnable::run, Position.START, false, (entry, location) -> {})) {
            for (int index = 1; index <= 10; index++) {
                log.append(index, 1, 1, ByteBuffer.allocate(1 << 20));
                log.sync();
                assertThat(disk.list()).noneMatch(name -> name.endsWith(AtomicFile.TEMPORARY_SUFFIX));
            }
            List<Long> files = firstIndexes(log);
            for (int i = 0; i < 50; i++) {
                append(log, 1, 1);
                log.sync();
            }
            assertThat(firstIndexes(log))
                    .as("the log switches from a growing segment to a preallocated one")
                    .hasSize(files.size() + 1);
        }
        try (SegmentLog log = open(disk)) {
            assertThat(log.lastIndex()).isEqualTo(60);
            assertThat(read(log, 11)).hasSize(50);
        }
    }

    @Test
    void afterAFailedSyncNothingIsWrittenOrAcknowledged() throws Exception {
        try (SegmentLog log = open(disk)) {
            append(log, 1, 1);
            disk.failAfter(1, 0);
            assertThatThrownBy(log::sync).isInstanceOf(IOException.class);
            disk.kill(); // The disk works again, but the outcome of the last write is unknown.
            assertThat(log.durableIndex()).isZero();
            assertThatThrownBy(log::sync).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> append(log, 1, 1)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void systemReadErrorIsNotReportedAsCorruption(@TempDir Path directory) throws Exception {
        try (Disk real = DirectoryDisk.open(directory);
                SegmentLog log = open(real)) {
            append(log, 1, 100);
            log.sync();
            for (String name : real.list()) { // Opening a directory as a file always fails.
                Files.move(directory.resolve(name), directory.resolve(name + ".saved"));
                Files.createDirectory(directory.resolve(name));
            }
            assertThatThrownBy(() -> read(log, 1))
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(LogCorruptException.class);
        }
    }

    @Test
    void appendOrTruncationAtAWrongPositionChangesNothing() throws Exception {
        try (SegmentLog log = open(disk)) {
            append(log, 2, 100);
            log.sync();
            log.deleteUpTo(50);
            long first = log.firstIndex();
            List<String> before = read(log, first);

            assertThatIllegalArgumentException().isThrownBy(() -> log.truncateFrom(first - 1));
            assertThatIllegalArgumentException().isThrownBy(() -> log.truncateFrom(101));
            assertThatIllegalArgumentException().isThrownBy(() -> log.append(100, 2, 1, bytes("same index")));
            assertThatIllegalArgumentException().isThrownBy(() -> log.append(101, 1, 1, bytes("older term")));

            log.sync();
            assertThat(read(log, first)).isEqualTo(before);
        }
    }

    @Test
    void truncationDoesNotCutASegmentAtADamagedRecord() throws Exception {
        try (SegmentLog log = open(disk)) {
            append(log, 1, 5);
            log.sync();
            disk.flipBit(Segment.name(1), SegmentHeader.BYTES + RecordFormat.HEADER_BYTES);
            byte[] before = disk.bytes(Segment.name(1));

            assertThatThrownBy(() -> log.truncateFrom(4)).isInstanceOf(LogCorruptException.class);

            assertThat(disk.bytes(Segment.name(1))).isEqualTo(before);
        }
    }

    @Test
    void truncationWithinALargeFileRemovesOnlyTheLaterRecords(@TempDir Path directory) throws Exception {
        try (Disk real = DirectoryDisk.open(directory);
                SegmentLog log =
                        SegmentLog.open(real, 1 << 20, Runnable::run, Position.START, false, (entry, location) -> {})) {
            for (int index = 1; index <= 8; index++) {
                log.append(index, 1, 1, ByteBuffer.allocate(40_000));
            }
            log.sync();
            log.truncateFrom(4);
            append(log, 2, 2);
            log.sync();

            assertThat(Files.size(directory.resolve(Segment.name(1))))
                    .isEqualTo(SegmentHeader.BYTES + 3L * RecordFormat.totalBytes(40_000));
            assertThat(readRecord(log, 3).payload().remaining()).isEqualTo(40_000);
            assertThat(read(log, 4)).containsExactly("entry 4 of term 2", "entry 5 of term 2");
        }
    }

    @Test
    void logWithoutTheFirstEntryAfterItsSnapshotIsCorrupt() throws Exception {
        long first;
        try (SegmentLog log = open(disk)) {
            append(log, 1, 100);
            log.sync();
            log.deleteUpTo(50);
            first = log.firstIndex();
        }

        assertThatThrownBy(() -> open(disk, new Position(1, first - 2), false))
                .isInstanceOf(LogCorruptException.class)
                .hasMessageContaining("starts at entry " + first);
        try (SegmentLog log = open(disk, new Position(1, first - 1), false)) {
            assertThat(log.lastIndex()).isEqualTo(100);
        }
    }

    @Test
    void contentOfAnotherLogIsNotTreatedAsTornTail() throws Exception {
        MemoryDisk other = new MemoryDisk("other");
        String newest;
        try (SegmentLog log = open(disk);
                SegmentLog foreign = open(other)) {
            append(log, 1, 100);
            log.sync();
            append(foreign, 2, 100);
            foreign.sync();
            newest = Segment.name(Collections.max(firstIndexes(log)));
        }

        for (int offset : List.of(SegmentHeader.BYTES, 0)) { // First only the records, then the header too.
            try (LogFile file = disk.open(newest)) {
                file.write(ByteBuffer.wrap(other.bytes(newest)).position(offset), offset);
            }
            assertThatThrownBy(() -> open(disk))
                    .isInstanceOf(LogCorruptException.class)
                    .hasMessageContainingAll("at offset " + offset, "does not continue entry");
        }
    }

    @Test
    void damagedMetadataIsDetectedAndDeletesNothing() throws Exception {
        try (SegmentLog log = open(disk)) {
            append(log, 1, 3);
            log.sync();
        }

        for (String file : List.of(Segment.name(1), NewestSegment.FILE_NAME)) {
            for (int offset = 0; offset < Math.min(SegmentHeader.BYTES, disk.bytes(file).length); offset++) {
                disk.flipBit(file, offset);
                assertThatThrownBy(() -> open(disk), "%s at %d", file, offset).isInstanceOf(LogCorruptException.class);
                disk.flipBit(file, offset);
            }
        }

        try (SegmentLog log = open(disk)) {
            assertThat(read(log, 1)).hasSize(3);
        }
    }

    private static List<Long> firstIndexes(SegmentLog log) {
        return log.files().stream().map(LogSegment::firstIndex).toList();
    }

    private static LogRecord readRecord(SegmentLog log, long index) throws IOException {
        return Objects.requireNonNull(log.reader(index).next());
    }
}
