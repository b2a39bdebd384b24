package io.shareddb.engine.postgresql.wal;

import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.Folders;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.Objects;

/**
 * Recreates the old segments that a stopped engine lacks, for logical decoding. The segments are built beside
 * {@code pg_wal}, and are moved there when they are complete. Methods block. Not thread-safe.
 */
public final class WalBackfill {
    /** Base backups omit a directory with this prefix. */
    private static final String STAGING = "pgsql_tmp_backfill";

    private static final int SHORT_HEADER_BYTES = 24;
    private static final int LONG_HEADER_BYTES = 40;
    private static final short LONG_HEADER_FLAG = 2;

    private final WalDirectory wal;
    private final Path staging;
    private final TimelineHistory history;
    private final long fromLsn;
    private final WalPosition end;
    private final NavigableMap<Long, Path> segments;

    /** Finds the missing segments between the record at {@code fromLsn} and the end of the engine's WAL. */
    public WalBackfill(Path data, long fromLsn, WalPosition end) throws IOException {
        this.wal = new WalDirectory(data);
        this.staging = data.resolve(STAGING);
        this.history = wal.history(end.timeline().number());
        this.fromLsn = fromLsn;
        this.end = end;
        this.segments = wal.missingSegments(fromLsn, end);
        Folders.delete(staging);
        Files.createDirectory(staging);
    }

    public boolean isEmpty() {
        return segments.isEmpty();
    }

    public TimelineHistory history() {
        return history;
    }

    public long startLsn() {
        return segments.firstKey();
    }

    public long endLsn() {
        return segments.lastKey() + WalParser.SEGMENT_BYTES;
    }

    /** Implements {@link WalPiece.Sink}, and ignores the bytes of other segments. */
    public void write(long lsn, byte[] bytes, int length) throws IOException {
        if (segments.containsKey(WalParser.segmentStart(lsn))) {
            try (RandomAccessFile file = open(lsn)) {
                file.write(bytes, 0, length);
            }
        }
    }

    private RandomAccessFile open(long lsn) throws IOException {
        Path target = Objects.requireNonNull(segments.get(WalParser.segmentStart(lsn)));
        RandomAccessFile file =
                new RandomAccessFile(staging.resolve(target.getFileName()).toFile(), "rw");
        if (file.length() == 0) {
            file.setLength(WalParser.SEGMENT_BYTES);
        }
        file.seek(lsn % WalParser.SEGMENT_BYTES);
        return file;
    }

    /**
     * Syncs the segments. The log may start within the first one, so this method adds the headers that a reader checks.
     */
    public void finish() throws IOException {
        if (WalParser.segmentStart(fromLsn) == startLsn()) {
            addHeader(startLsn());
            addHeader(fromLsn - fromLsn % WalParser.PAGE_BYTES);
        }
        Folders.forceRecursively(staging);
    }

    /** Starts a blank page with {@code u16 magic | u16 flags | u32 timeline | u64 address | u32 continued | …}. */
    private void addHeader(long pageLsn) throws IOException {
        boolean first = pageLsn == startLsn();
        byte[] header = wal.read(end.timeline().number(), WalParser.segmentStart(end.lsn() - 1), LONG_HEADER_BYTES);
        ByteBuffer.wrap(header)
                .order(ByteOrder.LITTLE_ENDIAN)
                .position(Short.BYTES)
                .putShort(first ? LONG_HEADER_FLAG : 0)
                .putInt(1)
                .putLong(pageLsn)
                .putInt(0);
        try (RandomAccessFile file = open(pageLsn)) {
            if (file.readShort() == 0) {
                write(pageLsn, header, first ? LONG_HEADER_BYTES : SHORT_HEADER_BYTES);
            }
        }
    }

    /** Moves the segments to {@code pg_wal}. */
    public void install() throws IOException {
        for (Path segment : segments.descendingMap().values()) {
            DurableFiles.move(staging.resolve(segment.getFileName()), segment);
        }
        Files.delete(staging);
    }
}
