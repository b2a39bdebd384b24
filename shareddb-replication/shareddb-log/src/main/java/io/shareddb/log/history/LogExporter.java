package io.shareddb.log.history;

import io.shareddb.log.LogCursor;
import io.shareddb.log.LogEntry;
import io.shareddb.log.RetainedLog;
import io.shareddb.log.position.LogMark;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Cuts the committed log into {@link LogExcerpt}s. Not thread-safe. Reads the log's files, so the calling thread must
 * never be interrupted.
 */
public final class LogExporter implements AutoCloseable {
    private final TransactionSequencer sequencer;
    private final LogCursor cursor;
    private final List<byte[]> payloads = new ArrayList<>();
    private long firstIndex;
    private long startDigest;
    private long startSeq;
    private byte[] state = {};
    private int bytes;

    /** Creates an exporter from a sequencer that is positioned at or before {@code firstIndex}. */
    LogExporter(RetainedLog log, TransactionSequencer sequencer, long firstIndex) {
        this.sequencer = sequencer;
        this.cursor = log.read(sequencer.nextIndex());
        this.firstIndex = firstIndex;
    }

    /** Returns the index at which the next excerpt starts. */
    public long firstIndex() {
        return firstIndex;
    }

    /** Returns the end of the history before the first excerpt, or empty if the log ends earlier. Call it first. */
    Optional<CommitPoint> seek() throws InterruptedException {
        while (sequencer.nextIndex() < firstIndex) {
            LogEntry entry = cursor.next(Duration.ZERO);
            if (entry == null) {
                return Optional.empty();
            }
            sequencer.apply(entry, transaction -> {});
        }
        return Optional.of(sequencer.commitPoint());
    }

    /**
     * Adds the entries that are committed now to the next excerpt, without waiting for more.
     *
     * @return true if the excerpt is full, and false if it has reached the end of the log
     * @throws IllegalStateException if retention has deleted the next entry
     */
    public boolean fill() throws InterruptedException {
        while (!isFull()) {
            LogEntry entry = cursor.next(Duration.ZERO);
            if (entry == null) {
                return false;
            }
            if (sequencer.nextIndex() == firstIndex) {
                recordStart();
            }
            if (sequencer.nextIndex() >= firstIndex) {
                payloads.add(copy(entry.payload()));
                bytes += Integer.BYTES + entry.payload().remaining();
            }
            sequencer.apply(entry, transaction -> {});
        }
        return true;
    }

    private void recordStart() {
        state = copy(SnapshotMetadata.write(sequencer));
        startDigest = sequencer.commitPoint().digest();
        startSeq = isBetweenTransactions() ? sequencer.seq() : LogExcerpt.Span.WITHIN_TRANSACTION;
    }

    /** Prefers an end between two transactions, because a replay can start only there. */
    private boolean isFull() {
        return bytes >= (isBetweenTransactions() ? LogExcerpt.MAX_BYTES * 3 / 4 : LogExcerpt.MAX_BYTES);
    }

    /** Returns false if the entries so far end within a large transaction. */
    public boolean isBetweenTransactions() {
        return sequencer.partialTransaction() == null;
    }

    private static byte[] copy(ByteBuffer source) {
        byte[] copy = new byte[source.remaining()];
        source.duplicate().get(copy);
        return copy;
    }

    public boolean isEmpty() {
        return payloads.isEmpty();
    }

    /** Ends the current excerpt, which may be empty, and returns it. Call {@link #fill} first. */
    public LogExcerpt take() {
        if (payloads.isEmpty()) {
            recordStart();
        }
        CommitPoint end = sequencer.commitPoint();
        LogExcerpt excerpt = new LogExcerpt(
                new LogExcerpt.Span(
                        new LogMark(firstIndex - 1, startDigest),
                        end.mark(),
                        startSeq,
                        end.seq(),
                        end.timestampMillis(),
                        sequencer.checkpoint().setbackSeq()),
                state,
                payloads);
        firstIndex = sequencer.nextIndex();
        payloads.clear();
        bytes = 0;
        return excerpt;
    }

    @Override
    public void close() {
        cursor.close();
    }
}
