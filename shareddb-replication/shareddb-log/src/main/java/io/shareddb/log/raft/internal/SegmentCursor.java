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
    private final PublishedLogState logState;
    private final Consumer<LogCorruptException> onCorruption;

    /**
     * Creates a cursor. If an entry is corrupt, {@code onCorruption} is called on the reading thread before the
     * exception is thrown.
     */
    public SegmentCursor(
            SegmentLog segments,
            PublishedLogState logState,
            long fromIndex,
            Consumer<LogCorruptException> onCorruption) {
        this.segments = segments;
        this.logState = logState;
        this.onCorruption = onCorruption;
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
        long remainingNanos = timeout.toNanos();
        while (logState.commitIndex() < index) {
            if (remainingNanos <= 0 || logState.isClosed()) {
                return null;
            }
            remainingNanos = logState.awaitCommitted(index, remainingNanos);
        }
        // A leader can learn that an entry is committed before it has written the entry itself.
        while (segments.writtenIndex() < index) {
            if (remainingNanos <= 0 || logState.isClosed()) {
                return null;
            }
            remainingNanos = logState.awaitBriefly(remainingNanos);
        }
        try {
            LogRecord entry = reader.next();
            return entry == null ? null : toLogEntry(entry);
        } catch (LogCorruptException e) {
            onCorruption.accept(e);
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read entry " + index, e);
        }
    }

    private static LogEntry toLogEntry(LogRecord entry) {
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
