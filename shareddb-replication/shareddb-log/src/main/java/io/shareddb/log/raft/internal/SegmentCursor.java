package io.shareddb.log.raft.internal;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.LogCursor;
import io.shareddb.log.LogEntry;
import io.shareddb.log.Position;
import io.shareddb.log.segment.LogRecord;
import io.shareddb.log.segment.SegmentLog;
import io.shareddb.log.segment.SegmentReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads committed entries, both old and recent, from the segment files. Not thread-safe. */
public final class SegmentCursor implements LogCursor {
    private final SegmentLog segments;
    private final SegmentReader reader;
    private final PublishedLogState board;
    private final Consumer<LogCorruptException> onDamage;

    /**
     * Creates a cursor. If an entry is corrupt, {@code onDamage} is called on the reading thread before the exception
     * is thrown.
     */
    public SegmentCursor(
            SegmentLog segments, PublishedLogState board, long fromIndex, Consumer<LogCorruptException> onDamage) {
        this.segments = segments;
        this.board = board;
        this.onDamage = onDamage;
        this.reader = segments.reader(fromIndex);
    }

    private record ReadEntry(Position position, ByteBuffer bytes) implements LogEntry {
        @Override
        public ByteBuffer payload() {
            return bytes.duplicate();
        }
    }

    @Override
    public @Nullable LogEntry next(Duration timeout) throws InterruptedException {
        long index = reader.nextIndex();
        long left = timeout.toNanos();
        while (board.commitIndex() < index) {
            if (left <= 0 || board.isClosed()) {
                return null;
            }
            left = board.awaitCommitted(index, left);
        }
        // A leader can learn that an entry is committed before it has written the entry itself.
        while (segments.writtenIndex() < index) {
            if (left <= 0 || board.isClosed()) {
                return null;
            }
            left = board.awaitBriefly(left);
        }
        try {
            LogRecord entry = reader.next();
            return entry == null ? null : entry(entry);
        } catch (LogCorruptException e) {
            onDamage.accept(e);
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read entry " + index, e);
        }
    }

    private static LogEntry entry(LogRecord entry) {
        ByteBuffer payload = entry.kind() == EntryKind.APPLICATION
                ? entry.payload()
                : ByteBuffer.allocate(0).asReadOnlyBuffer();
        return new ReadEntry(new Position(entry.term(), entry.index()), payload);
    }

    @Override
    public void close() {
        // The log owns the files, so there is nothing to close.
    }
}
