package io.shareddb.log.segment;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the segment files after a clean shutdown or a crash. Each instance is used once.
 *
 * <p>A segment is synced before the next one is created, so only the newest segment can have a torn tail. A torn tail
 * consists of records that were written but not synced, and a crash can keep any part of them. Recovery truncates the
 * log at the first record that is not intact.
 *
 * <p>The log is reported as corrupt instead if there is evidence that the disk lost durable data. Such evidence is a
 * later intact record that was written when the missing one was already durable, an intact record out of sequence, or a
 * snapshot position beyond the end of the log.
 *
 * <p>Segments before the one that holds the first required record are not scanned. They are verified when they are
 * read.
 */
final class SegmentRecovery {
    private static final Logger log = LoggerFactory.getLogger(SegmentRecovery.class);

    /** The recovered state from which the log continues. */
    record Recovered(
            NewestSegment newest,
            ReadHandles handles,
            ConcurrentSkipListMap<Long, Segment> segments,
            Segment active,
            LogFile activeFile,
            long lastIndex,
            long lastTerm,
            int lastChecksum) {}

    private final Disk disk;
    private final SegmentPreallocator preallocator;
    private final Position base;
    private final boolean reseeded;
    private final BiConsumer<LogRecord, Location> visitor;
    private final NewestSegment newest;
    private final ReadHandles handles;
    private final ConcurrentSkipListMap<Long, Segment> segments = new ConcurrentSkipListMap<>();
    private long lastIndex;
    private long lastTerm;
    private int lastChecksum;

    SegmentRecovery(
            Disk disk,
            SegmentPreallocator preallocator,
            Position base,
            boolean reseeded,
            BiConsumer<LogRecord, Location> visitor)
            throws IOException {
        this.disk = disk;
        this.preallocator = preallocator;
        this.base = base;
        this.reseeded = reseeded;
        this.visitor = visitor;
        this.newest = NewestSegment.open(disk);
        this.handles = new ReadHandles(disk);
        this.lastIndex = base.index();
        this.lastTerm = base.term();
    }

    Recovered recover() throws IOException {
        // A killed process can leave unsynced changes that a machine crash would still lose. Make them durable first.
        disk.syncDirectory();
        List<Long> firstIndexes = new ArrayList<>();
        for (String name : disk.list()) {
            OptionalLong first = Segment.firstIndex(name);
            if (name.endsWith(AtomicFile.TEMPORARY_SUFFIX)) {
                disk.delete(name);
            } else if (first.isPresent()) {
                firstIndexes.add(first.getAsLong());
            }
        }
        checkNewest(firstIndexes);
        boolean appendable = firstIndexes.isEmpty() || scanSegments(firstIndexes);
        if (!firstIndexes.isEmpty() && lastIndex < base.index()) {
            if (!reseeded) {
                throw new LogCorruptException("the Raft log in " + disk.describe() + " ends at entry " + lastIndex
                        + ", but was on disk up to entry " + base.index());
            }
            deleteAllSegments();
            appendable = true;
        }
        Segment last = segments.isEmpty() ? null : segments.lastEntry().getValue();
        if (last != null && appendable) {
            LogFile file = disk.open(last.name);
            file.sync();
            newest.save(new NewestSegment.State(last.firstIndex(), file.size()));
            return new Recovered(newest, handles, segments, last, file, lastIndex, lastTerm, lastChecksum);
        }
        SegmentHeader header = new SegmentHeader(lastIndex + 1, lastTerm, lastChecksum);
        LogFile file = preallocator.createSegment(header, true);
        newest.save(new NewestSegment.State(header.firstIndex(), file.size()));
        Segment newSegment = new Segment(header, SegmentHeader.BYTES, new SparseIndex());
        segments.put(newSegment.firstIndex(), newSegment);
        return new Recovered(newest, handles, segments, newSegment, file, lastIndex, lastTerm, lastChecksum);
    }

    /** Verifies that the segment last recorded as the newest exists and has at least the recorded length. */
    private void checkNewest(List<Long> firstIndexes) throws IOException {
        NewestSegment.State recorded = newest.state().orElse(NewestSegment.State.NONE);
        if (recorded.firstIndex() == 0) {
            return;
        }
        String file = disk.describe() + "/" + Segment.name(recorded.firstIndex());
        if (!firstIndexes.contains(recorded.firstIndex())) {
            throw new LogCorruptException(file + " is missing: it holds the end of the Raft log");
        }
        long size = fileSize(recorded.firstIndex());
        if (size < recorded.bytes()) {
            throw new LogCorruptException(file + " is damaged at offset " + size + ": it ends there (expected: "
                    + recorded.bytes() + " bytes)");
        }
    }

    /**
     * Deletes all segments. They are obsolete, because they end before {@code base}, at which the database was
     * reseeded.
     */
    private void deleteAllSegments() throws IOException {
        newest.save(NewestSegment.State.NONE);
        log.info(
                "deleting the Raft log in {}: it ends at entry {}, before the reseed position {}",
                disk.describe(),
                lastIndex,
                base);
        for (Segment segment : segments.values()) {
            handles.evict(segment.name);
            disk.delete(segment.name);
        }
        disk.syncDirectory();
        segments.clear();
        lastIndex = base.index();
        lastTerm = base.term();
        lastChecksum = 0;
    }

    /**
     * Scans the segments, starting with the one that holds the first required record. Returns whether the newest
     * segment can be appended to.
     */
    private boolean scanSegments(List<Long> firstIndexes) throws IOException {
        int from = 0;
        for (int i = 0; i < firstIndexes.size(); i++) {
            if (firstIndexes.get(i) <= base.index() + 1) {
                from = i;
            }
        }
        for (int i = 0; i < from; i++) {
            SegmentHeader header = readHeader(firstIndexes.get(i));
            long size = fileSize(firstIndexes.get(i));
            segments.put(firstIndexes.get(i), new Segment(header, (int) size, null));
        }
        if (firstIndexes.get(0) > base.index() + 1) {
            throw new LogCorruptException("the Raft log in " + disk.describe() + " starts at entry "
                    + firstIndexes.get(0) + ", but entries after " + base.index() + " are needed");
        }
        boolean appendable = true;
        for (int i = from; i < firstIndexes.size(); i++) {
            SegmentHeader header = readHeader(firstIndexes.get(i));
            if (i > from
                    && (header.firstIndex() != lastIndex + 1
                            || header.previousTerm() != lastTerm
                            || header.previousChecksum() != lastChecksum)) {
                throw corrupt(header, 0, "it does not continue entry " + lastIndex + " of term " + lastTerm);
            }
            Long next = i + 1 < firstIndexes.size() ? firstIndexes.get(i + 1) : null;
            appendable = scanSegment(header, next);
        }
        return appendable;
    }

    /**
     * Scans one segment up to, but excluding, index {@code next}. The newest segment, for which {@code next} is null,
     * is scanned to its last intact record. Returns false if a torn tail was truncated.
     */
    private boolean scanSegment(SegmentHeader header, @Nullable Long next) throws IOException {
        lastIndex = header.firstIndex() - 1;
        lastTerm = header.previousTerm();
        lastChecksum = header.previousChecksum();
        long size = fileSize(header.firstIndex());
        Segment segment = new Segment(header, (int) size, null);
        SparseIndex sparseIndex = new SparseIndex();
        RecordScanner scanner = scanner(segment, SegmentHeader.BYTES);
        while (next == null || lastIndex + 1 < next) {
            RecordFormat.Header found = scanner.peek(size);
            if (found == null) {
                break;
            }
            if (found.index() != lastIndex + 1 || found.term() < lastTerm || found.previousChecksum() != lastChecksum) {
                throw corrupt(
                        header,
                        scanner.offset(),
                        "entry " + found.index() + " of term " + found.term() + " does not continue entry " + lastIndex
                                + " of term " + lastTerm);
            }
            sparseIndex.add(found.index(), (int) scanner.offset());
            if (found.index() > base.index()) {
                visitor.accept(
                        new LogRecord(found.index(), found.term(), found.kind(), scanner.payload(found)),
                        new Location(header.firstIndex(), (int) scanner.offset(), found.length()));
            }
            lastIndex = found.index();
            lastTerm = found.term();
            lastChecksum = found.checksum();
            scanner.skip(found);
        }
        if (next != null && lastIndex + 1 < next) {
            throw corrupt(header, scanner.offset(), "entry " + (lastIndex + 1) + " is missing");
        }
        segment.sparseIndex = sparseIndex;
        segment.writtenEnd = (int) scanner.offset();
        segments.put(header.firstIndex(), segment);
        return next != null || truncateTornTail(segment, size);
    }

    /**
     * Truncates a torn tail, if there is one. Returns true if only zeros follow the last record, so that the segment
     * can be appended to.
     */
    private boolean truncateTornTail(Segment segment, long size) throws IOException {
        long end = segment.writtenEnd;
        long firstNonZeroOffset = firstNonZero(segment, end, size);
        if (firstNonZeroOffset == size) {
            return true;
        }
        RecordScanner scanner = scanner(segment, end);
        for (long offset = firstNonZeroOffset / RecordFormat.ALIGNMENT * RecordFormat.ALIGNMENT;
                offset < size;
                offset += RecordFormat.ALIGNMENT) {
            scanner.seek(offset);
            RecordFormat.Header laterRecord = scanner.peek(size);
            if (laterRecord != null && laterRecord.durableIndex() > lastIndex) {
                throw corrupt(
                        segment.header,
                        end,
                        "entry " + (lastIndex + 1) + " is damaged, but was on disk when entry " + laterRecord.index()
                                + " was written");
            }
        }
        log.info(
                "truncating an incomplete write at offset {} of {}/{}: the Raft log ends at entry {}",
                end,
                disk.describe(),
                segment.name,
                lastIndex);
        Map.Entry<Long, Segment> previous = segments.lowerEntry(segment.firstIndex());
        boolean empty = end == SegmentHeader.BYTES;
        newest.save(
                !empty
                        ? new NewestSegment.State(segment.firstIndex(), 0)
                        : previous == null ? NewestSegment.State.NONE : new NewestSegment.State(previous.getKey(), 0));
        if (empty) {
            segments.remove(segment.firstIndex());
            handles.evict(segment.name);
            disk.delete(segment.name);
            disk.syncDirectory();
            return false;
        }
        try (LogFile file = disk.open(segment.name)) {
            file.truncate(end);
            file.sync();
        }
        return false;
    }

    private long firstNonZero(Segment segment, long from, long size) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(preallocator.chunkBytes(), Math.max(1, size - from)));
        ByteBuffer zeros = ByteBuffer.allocate(chunk.capacity());
        for (long offset = from; offset < size; ) {
            chunk.clear();
            int count = read(segment.name, chunk, offset);
            if (count <= 0) {
                break;
            }
            chunk.flip();
            int index = chunk.mismatch(zeros.limit(count));
            if (index >= 0) {
                return offset + index;
            }
            offset += count;
        }
        return size;
    }

    private SegmentHeader readHeader(long firstIndex) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
        read(Segment.name(firstIndex), bytes, 0);
        SegmentHeader header = SegmentHeader.read(bytes.flip()).orElse(null);
        if (header == null || header.firstIndex() != firstIndex) {
            throw new LogCorruptException(
                    disk.describe() + "/" + Segment.name(firstIndex) + " has an invalid segment header");
        }
        return header;
    }

    private long fileSize(long firstIndex) throws IOException {
        try (LogFile file = disk.open(Segment.name(firstIndex))) {
            return file.size();
        } catch (FileSystemException e) {
            if (!indicatesDamage(e)) {
                throw e;
            }
            throw unreadable(Segment.name(firstIndex), 0, e);
        }
    }

    /** Reads from a segment, and treats a read error as corruption. */
    private int read(String name, ByteBuffer target, long offset) throws IOException {
        try {
            return handles.read(name, target, offset);
        } catch (ClosedChannelException e) {
            throw e; // The node is shutting down.
        } catch (IOException e) {
            if (e instanceof FileSystemException openFailure && !indicatesDamage(openFailure)) {
                throw e;
            }
            throw unreadable(name, offset, e);
        }
    }

    /**
     * Returns whether a file could not be opened because it is missing or the device failed. Other causes, such as "too
     * many open files" or "permission denied", say nothing about the log and must not cause it to be discarded.
     */
    private static boolean indicatesDamage(FileSystemException openFailure) {
        return openFailure instanceof NoSuchFileException || "Input/output error".equals(openFailure.getReason());
    }

    private LogCorruptException unreadable(String name, long offset, IOException cause) {
        return new LogCorruptException(
                disk.describe() + "/" + name + " cannot be read at offset " + offset + ": " + cause.getMessage(),
                cause);
    }

    private RecordScanner scanner(Segment segment, long offset) {
        return new RecordScanner(
                (target, position) -> read(segment.name, target, position), offset, preallocator.chunkBytes());
    }

    private LogCorruptException corrupt(SegmentHeader header, long offset, String reason) {
        return new LogCorruptException(disk.describe() + "/" + Segment.name(header.firstIndex())
                + " is damaged at offset " + offset + ": " + reason);
    }
}
