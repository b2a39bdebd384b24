package io.shareddb.log.segment;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.LogSegment;
import io.shareddb.log.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores records with consecutive indexes in segment files. Records are appended and truncated at the end, and whole
 * files are deleted from the start.
 *
 * <p>Only the log thread modifies the log. Reads are thread-safe and see the records that {@link #write} has passed to
 * the file system. Appended records are buffered, so that a batch costs one write and one sync. {@link SegmentHeader}
 * and {@link RecordFormat} describe the file format, and {@link SegmentRecovery} describes crash recovery.
 *
 * <p>After a modifying method throws an {@link IOException}, the state on disk is unknown, so all later modifications
 * fail too.
 */
public final class SegmentLog implements AutoCloseable {
    private static final int MAX_INITIAL_BUFFER_BYTES = 256 << 10;

    /**
     * The average write size at or above which segments are no longer preallocated. Preallocation makes each sync
     * cheaper, but it doubles the amount of data written.
     */
    private static final int LARGE_WRITE_BYTES = 128 << 10;

    private final Disk disk;
    private final ReadHandles handles;
    private final SegmentPreallocator preallocator;
    private final NewestSegment newest;
    private final int segmentBytes;

    /** The contiguous segments by first index. Reader threads also use this map. */
    private final ConcurrentSkipListMap<Long, Segment> segments;

    private Segment active;
    private LogFile activeFile;
    private ByteBuffer buffer;
    private int bufferOffset;
    private boolean preallocated; // Whether the active file was preallocated.
    private int averageWriteBytes; // A moving average of the last few writes.
    private long lastTerm;
    private int lastChecksum;
    private boolean failed;
    private volatile long lastIndex;
    private volatile long writtenIndex;
    private volatile long durableIndex;

    SegmentLog(Disk disk, int segmentBytes, SegmentPreallocator preallocator, SegmentRecovery.Recovered recovered)
            throws IOException {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.preallocator = preallocator;
        this.newest = recovered.newest();
        this.handles = recovered.handles();
        this.segments = recovered.segments();
        this.active = recovered.active();
        this.activeFile = recovered.activeFile();
        this.preallocated = activeFile.size() >= segmentBytes;
        this.buffer = ByteBuffer.allocateDirect(Math.min(segmentBytes, MAX_INITIAL_BUFFER_BYTES));
        this.bufferOffset = active.writtenEnd;
        this.lastIndex = recovered.lastIndex();
        this.lastTerm = recovered.lastTerm();
        this.lastChecksum = recovered.lastChecksum();
        this.writtenIndex = lastIndex;
        this.durableIndex = lastIndex;
    }

    /**
     * Opens the log, truncates a torn tail, and passes every record after {@code base} to {@code visitor}.
     *
     * @param segmentBytes the size of a segment file, 1 KB to 1 GB; a larger record gets its own file
     * @param background preallocates the next segment file
     * @param base the latest position that is known to be durable; an empty log starts after it
     * @param reseeded whether {@code base} comes from a reseed; if so, a log that ends before it is obsolete and is
     *     deleted
     * @throws LogCorruptException if the log has any damage other than a torn tail
     */
    public static SegmentLog open(
            Disk disk,
            int segmentBytes,
            Executor background,
            Position base,
            boolean reseeded,
            BiConsumer<LogRecord, Location> visitor)
            throws IOException {
        if (segmentBytes < 1 << 10 || segmentBytes > 1 << 30) {
            throw new IllegalArgumentException("segmentBytes: " + segmentBytes + " (expected: 1 KB to 1 GB)");
        }
        SegmentPreallocator preallocator = new SegmentPreallocator(disk, segmentBytes, background);
        return new SegmentLog(
                disk,
                segmentBytes,
                preallocator,
                new SegmentRecovery(disk, preallocator, base, reseeded, visitor).recover());
    }

    /**
     * Appends a record, which stays in memory until {@link #write} or {@link #sync}.
     *
     * @param index {@link #lastIndex} + 1
     * @param term at least {@link #lastTerm}
     * @param payload at most 4 MB; not modified
     */
    public Location append(long index, long term, int kind, ByteBuffer payload) throws IOException {
        checkUsable();
        if (index != lastIndex + 1 || term < lastTerm) {
            throw new IllegalArgumentException("append: index=" + index + " term=" + term + " (expected: index "
                    + (lastIndex + 1) + ", term at least " + lastTerm + ")");
        }
        if (payload.remaining() > RecordFormat.MAX_PAYLOAD_BYTES || (kind & ~0xff) != 0) {
            throw new IllegalArgumentException("append: " + payload.remaining() + " bytes of kind " + kind
                    + " (expected: at most " + RecordFormat.MAX_PAYLOAD_BYTES + ", 0 to 255)");
        }
        int recordBytes = RecordFormat.totalBytes(payload.remaining());
        int offset = bufferOffset + buffer.position();
        boolean needsNewSegment = offset + recordBytes > segmentBytes || (!preallocated && preallocator.isReady());
        if (needsNewSegment && offset > SegmentHeader.BYTES) {
            roll();
            offset = bufferOffset;
        }
        reserve(recordBytes);
        lastChecksum = RecordFormat.write(buffer, index, term, kind, durableIndex, lastChecksum, payload);
        lastIndex = index;
        lastTerm = term;
        sparseIndex(active).add(index, offset);
        return new Location(active.firstIndex(), offset, payload.remaining());
    }

    private void reserve(int bytes) throws IOException {
        if (buffer.remaining() < bytes) {
            write();
            if (buffer.capacity() < bytes) {
                buffer = ByteBuffer.allocateDirect(bytes);
            }
        }
    }

    /** Writes the buffered records to the file system in one call. A machine crash can still lose them. */
    public void write() throws IOException {
        checkUsable();
        if (buffer.position() == 0) {
            return;
        }
        try {
            int bytes = buffer.position();
            buffer.flip();
            activeFile.write(buffer, bufferOffset);
            buffer.clear();
            bufferOffset += bytes;
            averageWriteBytes += (bytes - averageWriteBytes) / 8;
        } catch (IOException e) {
            failed = true;
            throw e;
        }
        active.writtenEnd = bufferOffset;
        writtenIndex = lastIndex;
        if (averageWriteBytes < LARGE_WRITE_BYTES && (!preallocated || bufferOffset > segmentBytes / 2)) {
            preallocator.requestPreallocation();
        }
    }

    /** Makes all appended records durable. */
    public void sync() throws IOException {
        write();
        if (durableIndex == lastIndex) {
            return;
        }
        try {
            activeFile.sync();
        } catch (IOException e) {
            failed = true;
            throw e;
        }
        durableIndex = lastIndex;
    }

    private void roll() throws IOException {
        sync();
        try {
            activeFile.close();
            startSegment(new SegmentHeader(lastIndex + 1, lastTerm, lastChecksum));
        } catch (IOException e) {
            failed = true;
            throw e;
        }
    }

    private void startSegment(SegmentHeader header) throws IOException {
        activeFile = preallocator.createSegment(header, false);
        long size = activeFile.size();
        preallocated = size >= segmentBytes;
        newest.save(new NewestSegment.State(header.firstIndex(), size));
        active = new Segment(header, SegmentHeader.BYTES, new SparseIndex());
        bufferOffset = SegmentHeader.BYTES;
        segments.put(active.firstIndex(), active);
    }

    /**
     * Durably removes the record at {@code index} and all later ones.
     *
     * @param index from {@link #firstIndex} to {@link #lastIndex}
     */
    public void truncateFrom(long index) throws IOException {
        if (index < firstIndex() || index > lastIndex) {
            throw new IllegalArgumentException(
                    "truncateFrom: " + index + " (expected: " + firstIndex() + " to " + lastIndex + ")");
        }
        write();
        try {
            truncate(index);
        } catch (IOException e) {
            failed = true;
            throw e;
        }
    }

    /** Truncates from the end and makes each step durable, so that a crash leaves a prefix of the old log. */
    private void truncate(long index) throws IOException {
        activeFile.close();
        durableIndex = Math.min(durableIndex, index - 1);
        Map.Entry<Long, Segment> lastRetained = segments.lowerEntry(index);
        newest.save(
                lastRetained == null ? NewestSegment.State.NONE : new NewestSegment.State(lastRetained.getKey(), 0));
        Segment last = segments.lastEntry().getValue();
        while (last.firstIndex() >= index) {
            segments.remove(last.firstIndex());
            handles.evict(last.name);
            disk.delete(last.name);
            disk.syncDirectory();
            lastTerm = last.header.previousTerm();
            lastChecksum = last.header.previousChecksum();
            if (last.firstIndex() == index) {
                break;
            }
            last = segments.lastEntry().getValue();
        }
        if (last.firstIndex() < index) {
            truncate(last, index);
        }
        lastIndex = index - 1;
        writtenIndex = lastIndex;
        // Start a new segment, because the truncated file has lost its preallocated space.
        startSegment(new SegmentHeader(index, lastTerm, lastChecksum));
    }

    private void truncate(Segment segment, long index) throws IOException {
        RecordScanner scanner = scanner(segment, sparseIndex(segment).floorOffset(index - 1));
        RecordFormat.Header previous = scanner.peek(segment.writtenEnd);
        while (previous != null && previous.index() < index - 1) {
            scanner.skip(previous);
            previous = scanner.peek(segment.writtenEnd);
        }
        if (previous == null || previous.index() != index - 1) {
            throw new LogCorruptException("cannot truncate from entry " + index + ": entry " + (index - 1)
                    + " is missing from " + describe(segment));
        }
        scanner.skip(previous);
        try (LogFile file = disk.open(segment.name)) {
            file.truncate(scanner.offset());
            file.sync();
        }
        segment.writtenEnd = (int) scanner.offset();
        sparseIndex(segment).truncateFrom(index);
        lastTerm = previous.term();
        lastChecksum = previous.checksum();
    }

    /** Deletes the segments that contain no record after {@code index}. Always keeps the newest segment. */
    public void deleteUpTo(long index) throws IOException {
        checkUsable();
        boolean deleted = false;
        while (segments.size() > 1) {
            Map.Entry<Long, Segment> first = segments.firstEntry();
            Long second = segments.higherKey(first.getKey());
            if (second == null || second - 1 > index) {
                break;
            }
            segments.remove(first.getKey());
            handles.evict(first.getValue().name);
            disk.delete(first.getValue().name);
            deleted = true;
        }
        if (deleted) {
            disk.syncDirectory();
        }
    }

    /** Returns the first readable index, or {@link #lastIndex} + 1 if the log is empty. */
    public long firstIndex() {
        Map.Entry<Long, Segment> first = segments.firstEntry();
        // The map is briefly empty while the whole log is truncated.
        return first == null ? lastIndex + 1 : first.getKey();
    }

    /** Returns the last appended index, or {@link #firstIndex} - 1 if the log is empty. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Returns the last readable index. */
    public long writtenIndex() {
        return writtenIndex;
    }

    /** Returns the last index that is guaranteed to survive a crash. */
    public long durableIndex() {
        return durableIndex;
    }

    /** Returns the term of the last record. */
    public long lastTerm() {
        return lastTerm;
    }

    /** Returns all segments, oldest first. Thread-safe. */
    public List<LogSegment> files() {
        return segments.values().stream()
                .map(segment -> new LogSegment(segment.firstIndex(), segment.writtenEnd))
                .toList();
    }

    /** Returns a reader that starts at {@code fromIndex}. This method is thread-safe, but the reader is not. */
    public SegmentReader reader(long fromIndex) {
        return new SegmentReader(this, fromIndex);
    }

    /**
     * Reads the payload at {@code location}. Thread-safe.
     *
     * @throws LogCorruptException if the expected record is not at that location
     */
    public ByteBuffer read(Location location, long index, long term) throws IOException {
        String name = Segment.name(location.segment());
        ByteBuffer bytes = ByteBuffer.allocate(RecordFormat.totalBytes(location.length()));
        int count = handles.read(name, bytes, location.offset());
        RecordFormat.Header header = count < bytes.capacity() ? null : RecordFormat.readHeader(bytes, 0);
        if (header == null
                || header.index() != index
                || header.term() != term
                || header.length() != location.length()
                || !RecordFormat.isIntact(bytes, 0, header)) {
            throw new LogCorruptException("entry " + index + " of term " + term + " is not at offset "
                    + location.offset() + " of " + disk.describe() + "/" + name);
        }
        return bytes.slice(RecordFormat.HEADER_BYTES, header.length()).asReadOnlyBuffer();
    }

    private void checkUsable() throws IOException {
        if (failed) {
            throw new IOException("an earlier write to " + disk.describe() + " failed; its outcome is unknown");
        }
    }

    @Nullable
    Segment segmentOf(long index) {
        Map.Entry<Long, Segment> entry = segments.floorEntry(index);
        return entry == null ? null : entry.getValue();
    }

    int segmentBytes() {
        return segmentBytes;
    }

    ReadHandles handles() {
        return handles;
    }

    String describe(Segment segment) {
        return disk.describe() + "/" + segment.name;
    }

    private RecordScanner scanner(Segment segment, long offset) {
        return new RecordScanner(
                (target, position) -> handles.read(segment.name, target, position),
                offset,
                Math.min(segmentBytes, 256 << 10));
    }

    /** Returns the segment's sparse index. The first call builds the index by scanning the whole file. */
    SparseIndex sparseIndex(Segment segment) throws IOException {
        SparseIndex cached = segment.sparseIndex;
        if (cached != null) {
            return cached;
        }
        SparseIndex built = new SparseIndex();
        Long next = segments.higherKey(segment.firstIndex());
        RecordScanner scanner = scanner(segment, SegmentHeader.BYTES);
        for (long index = segment.firstIndex(); next != null && index < next; index++) {
            RecordFormat.Header header = scanner.peek(segment.writtenEnd);
            if (header == null || header.index() != index) {
                throw new LogCorruptException("entry " + index + " is missing or damaged at offset " + scanner.offset()
                        + " of " + describe(segment));
            }
            built.add(index, (int) scanner.offset());
            scanner.skip(header);
        }
        segment.sparseIndex = built;
        return built;
    }

    /** Closes the files. Records that were not synced may be lost. */
    @Override
    public void close() throws IOException {
        handles.close();
        activeFile.close();
        preallocator.close();
    }
}
