package io.shareddb.engine.postgresql.wal;

import io.shareddb.log.io.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The segment files and history files of a data directory. Methods block. */
public final class WalDirectory {
    private static final int READ_BYTES = 128 << 10;
    private static final Pattern WAL_FILE =
            Pattern.compile("(\\p{XDigit}{8})(?:(\\p{XDigit}{8})(\\p{XDigit}{8})|\\.history)");
    private static final Pattern BACKUP_START = Pattern.compile("START WAL LOCATION: (\\S+) \\(file (\\p{XDigit}{8})");

    private final Path data;
    private final Path directory;

    public WalDirectory(Path data) {
        this.data = data;
        this.directory = data.resolve("pg_wal");
    }

    /** Reads the history of a timeline. A timeline without a file has neither ancestors nor a tag. */
    public TimelineHistory history(int timeline) throws IOException {
        Path file = historyFile(timeline);
        return new TimelineHistory(
                timeline, Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "");
    }

    /** Stores a history file durably. A running standby then follows that timeline. */
    public void store(TimelineHistory history) throws IOException {
        DurableFiles.write(
                historyFile(history.timeline().number()),
                history.text().getBytes(StandardCharsets.ISO_8859_1),
                file -> {});
    }

    /** Gives a timeline a random tag unless it has one, and returns its history. */
    public TimelineHistory tag(int timeline) throws IOException {
        TimelineHistory history = history(timeline);
        if (history.timeline().tag() == 0) {
            history = history.withNewTag();
            store(history);
        }
        return history;
    }

    /**
     * Returns the position that a stopped server will reach when it replays its own WAL. A timeline that an unknown
     * promotion has created gets a new tag, so that it matches no timeline of the cluster. The files of newer timelines
     * that have no record are deleted, because the cluster may give their numbers to other timelines.
     *
     * @throws IOException if the WAL ends before the data files are consistent
     */
    public WalPosition findEnd() throws IOException {
        ControlFile control = ControlFile.read(data);
        ControlFile.Location redo = backupStart().orElse(control.redo());
        int timeline = redo.timeline();
        long end = scan(timeline, redo.lsn());
        while (true) {
            WalPosition fork = history(timeline + 1).fork();
            long childEnd = fork.timeline().number() == timeline ? scan(timeline + 1, fork.lsn()) : fork.lsn();
            if (childEnd == fork.lsn()) {
                break;
            }
            if (fork.lsn() > end) {
                throw new IOException("the WAL in " + directory + " has a gap at " + WalPosition.formatLsn(end));
            }
            timeline++;
            end = childEnd;
        }
        long required =
                Math.max(control.checkpointLsn() + 1, control.minRecoveryPoint().lsn());
        if (end < required) {
            throw new IOException("the WAL in " + directory + " ends at " + WalPosition.formatLsn(end) + " (expected: "
                    + WalPosition.formatLsn(required) + " or later)");
        }
        deleteFilesAfter(timeline, Long.MAX_VALUE);
        return tag(timeline).positionAt(end);
    }

    /**
     * Erases the start of an incomplete record at the {@code end} that {@link #findEnd} has returned. A standby would
     * otherwise wait for the rest of that record, which a timeline that forks at {@code end} never supplies.
     */
    public void eraseIncompleteRecord(WalPosition end) throws IOException {
        int timeline = end.timeline().number();
        byte[] restOfPage = read(timeline, end.lsn(), (int) (WalParser.PAGE_BYTES - end.lsn() % WalParser.PAGE_BYTES));
        byte[] zeros = new byte[restOfPage.length];
        if (!Arrays.equals(restOfPage, zeros)) {
            try (RandomAccessFile file = openSegment(timeline, end.lsn())) {
                file.seek(end.lsn() % WalParser.SEGMENT_BYTES);
                file.write(zeros);
            }
        }
    }

    /** Returns the point from which a base backup or a rewound directory recovers. */
    private Optional<ControlFile.Location> backupStart() throws IOException {
        Path file = data.resolve("backup_label");
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Matcher label = BACKUP_START.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
        if (!label.find()) {
            throw new IOException(file + " names no start");
        }
        return Optional.of(
                new ControlFile.Location(Integer.parseInt(label.group(2), 16), WalPosition.parseLsn(label.group(1))));
    }

    /** Returns the end of the valid records that follow the record boundary {@code fromLsn}. */
    private long scan(int timeline, long fromLsn) throws IOException {
        WalParser parser = new WalParser(fromLsn);
        try {
            ByteBuffer bytes = ByteBuffer.allocate(0);
            do {
                if (parser.advance(bytes) == WalParser.RecordKind.SWITCH || !bytes.hasRemaining()) {
                    bytes = ByteBuffer.wrap(read(timeline, parser.lsn(), READ_BYTES));
                }
            } while (bytes.hasRemaining());
            return parser.completeLsn();
        } catch (InvalidWalException endOfWal) {
            return parser.completeLsn();
        }
    }

    /** Reads up to {@code length} bytes of one segment. The result is empty if the segment does not exist. */
    public byte[] read(int timeline, long lsn, int length) throws IOException {
        try (SeekableByteChannel file = Files.newByteChannel(segmentFile(timeline, lsn))) {
            byte[] bytes = new byte[length];
            int count = Channels.newInputStream(file.position(lsn % WalParser.SEGMENT_BYTES))
                    .readNBytes(bytes, 0, length);
            return count == length ? bytes : Arrays.copyOf(bytes, count);
        } catch (NoSuchFileException e) {
            return new byte[0];
        }
    }

    /** Passes on the bytes between the start of the segment of {@code position} and that position. */
    public void copySegmentPrefix(WalPosition position, WalPiece.Sink sink) throws IOException {
        copy(history(position.timeline().number()), WalParser.segmentStart(position.lsn()), position.lsn(), sink);
    }

    /** Passes on a range of the WAL of {@code history}. A segment with a fork is read from its newest timeline. */
    public void copy(TimelineHistory history, long startLsn, long endLsn, WalPiece.Sink sink) throws IOException {
        for (long lsn = startLsn; lsn < endLsn; ) {
            long segmentEnd = WalParser.segmentStart(lsn) + WalParser.SEGMENT_BYTES;
            int timeline = history.positionAt(segmentEnd).timeline().number();
            int length = (int) Math.min(READ_BYTES, Math.min(endLsn, segmentEnd) - lsn);
            byte[] bytes = read(timeline, lsn, length);
            if (bytes.length < length) {
                throw new NoSuchFileException(segmentFile(timeline, lsn).toString());
            }
            sink.write(lsn, bytes, length);
            lsn += length;
        }
    }

    /**
     * Removes the WAL after {@code end}. This is safe only for a copy whose data files contain no later change, or if
     * the caller writes that WAL again.
     */
    public void truncate(WalPosition end) throws IOException {
        deleteFilesAfter(end.timeline().number(), end.lsn());
        if (end.lsn() % WalParser.SEGMENT_BYTES != 0) {
            try (RandomAccessFile file = openSegment(end.timeline().number(), end.lsn())) {
                file.setLength(end.lsn() % WalParser.SEGMENT_BYTES);
                file.setLength(WalParser.SEGMENT_BYTES);
            }
        }
    }

    /**
     * Appends a piece to the WAL of a stopped server, without syncing it.
     *
     * @param end the current end of the WAL, at the start of the piece or within it
     */
    public void append(WalPiece piece, WalPosition end) throws IOException {
        Timeline timeline = piece.end().timeline();
        WalPiece.Sink sink = (lsn, bytes, length) -> {
            try (RandomAccessFile file = openSegment(timeline.number(), lsn)) {
                if (file.length() == 0) {
                    file.setLength(WalParser.SEGMENT_BYTES);
                }
                file.seek(lsn % WalParser.SEGMENT_BYTES);
                file.write(bytes, 0, length);
            }
        };
        if (!timeline.equals(end.timeline())) {
            store(piece.history()
                    .filter(history -> history.fork().equals(end))
                    .orElseThrow(() -> new IOException("timeline " + timeline + " does not continue " + end)));
            copySegmentPrefix(end, sink);
        }
        piece.copyTo(end.lsn(), sink);
    }

    /** Returns the absent files among the complete segments from {@code fromLsn} to {@code end}, by their first LSN. */
    public NavigableMap<Long, Path> missingSegments(long fromLsn, WalPosition end) throws IOException {
        TimelineHistory history = history(end.timeline().number());
        NavigableMap<Long, Path> missing = new TreeMap<>();
        long lastStart = WalParser.segmentStart(end.lsn() - 1);
        for (long lsn = WalParser.segmentStart(fromLsn); lsn < lastStart; lsn += WalParser.SEGMENT_BYTES) {
            Path file = segmentFile(
                    history.positionAt(lsn + WalParser.SEGMENT_BYTES).timeline().number(), lsn);
            if (!Files.exists(file)) {
                missing.put(lsn, file);
            }
        }
        return missing;
    }

    /** Deletes the files of newer timelines, and the segments that start at or after {@code lsn}. */
    private void deleteFilesAfter(int timeline, long lsn) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Matcher name = WAL_FILE.matcher(file.getFileName().toString());
                if (name.matches() && (Long.parseLong(name.group(1), 16) > timeline || firstLsn(name) >= lsn)) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Returns the first LSN of a segment, or 0 for a history file. */
    private static long firstLsn(Matcher name) {
        return name.group(2) == null
                ? 0
                : (Long.parseLong(name.group(2), 16) << 32)
                        + Long.parseLong(name.group(3), 16) * WalParser.SEGMENT_BYTES;
    }

    private RandomAccessFile openSegment(int timeline, long lsn) throws IOException {
        return new RandomAccessFile(segmentFile(timeline, lsn).toFile(), "rw");
    }

    private Path segmentFile(int timeline, long lsn) {
        return directory.resolve(hex(timeline)
                + hex((int) (lsn >>> 32))
                + hex(Integer.divideUnsigned((int) lsn, WalParser.SEGMENT_BYTES)));
    }

    private Path historyFile(int timeline) {
        return directory.resolve(hex(timeline) + ".history");
    }

    private static String hex(int value) {
        return HexFormat.of().withUpperCase().toHexDigits(value);
    }
}
