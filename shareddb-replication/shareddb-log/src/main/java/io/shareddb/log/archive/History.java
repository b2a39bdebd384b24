package io.shareddb.log.archive;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.LogEntry;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.Families;
import io.shareddb.log.position.Gtid;
import io.shareddb.log.position.InitialPosition;
import io.shareddb.log.position.PositionCodec;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Assigns sequence numbers to the transactions in the log. The rules are deterministic, so every node derives the same
 * transaction history from the same entries. Readers also use this class to replay the history from a
 * {@link Checkpoint}. Not thread-safe.
 *
 * <ul>
 *   <li>An epoch opens if its term, or its generation within the same term, is higher than that of the open epoch, and
 *       its base is the end of the history. Opening an epoch drops any incomplete transaction.
 *   <li>A batch is accepted if it has the open epoch and generation and the next batch number. Any other batch is from
 *       a deposed leader or follows a lost batch, and is dropped.
 *   <li>A first fragment drops any incomplete transaction, because the engine resends a transaction after a broken
 *       connection.
 *   <li>A transaction gets its sequence number with its last fragment.
 * </ul>
 */
final class History {
    private final Families families;

    private long nextIndex;
    private long seq;
    private long opening;
    private long nextBatch;
    private long timestampMillis;
    private EnginePosition position;
    private @Nullable PositionCodec family;
    private @Nullable EpochHeader header;
    private @Nullable Gtid last;
    private @Nullable PartialTransaction unfinished;

    /** Creates a sequencer that is positioned at the start of the log. */
    History(Families families) {
        this.families = families;
        this.nextIndex = Checkpoint.START.nextIndex();
        this.nextBatch = Checkpoint.START.nextBatch();
        this.position = InitialPosition.POSITION;
    }

    /**
     * Creates a sequencer that resumes from a checkpoint.
     *
     * @param header the header of the checkpoint's epoch; null only if the epoch is 0
     */
    History(Families families, Checkpoint checkpoint, @Nullable EpochHeader header) {
        this.families = families;
        this.nextIndex = checkpoint.nextIndex();
        this.seq = checkpoint.seq();
        this.opening = checkpoint.opening();
        this.nextBatch = checkpoint.nextBatch();
        this.timestampMillis = checkpoint.timestampMillis();
        this.header = header;
        if (header == null) {
            this.position = InitialPosition.POSITION;
        } else {
            this.family = families.named(header.family());
            this.position = family.position(checkpoint.position());
            this.last = checkpoint.lastGtid().isEmpty() ? null : family.gtid(checkpoint.lastGtid());
        }
    }

    /**
     * Applies the next log entry.
     *
     * @param transactions receives each transaction that the entry completes
     */
    void apply(LogEntry entry, Consumer<LoggedTransaction> transactions) {
        long index = entry.position().index();
        if (index != nextIndex) {
            throw new LogCorruptException("log entry " + index + " (expected: " + nextIndex + ")");
        }
        ByteBuffer payload = entry.payload();
        if (payload.hasRemaining()) {
            LogPayload content = LogPayload.read(payload);
            if (content instanceof EpochHeader opened) {
                open(opened);
            } else if (content instanceof Batch batch && isNext(batch)) {
                nextBatch++;
                for (Fragment fragment : batch.fragments()) {
                    apply(fragment, index, transactions);
                }
            }
        }
        nextIndex = index + 1;
    }

    private void open(EpochHeader opened) {
        boolean newer = opened.epoch() > epoch() || (opened.epoch() == epoch() && opened.opening() > opening);
        PositionCodec opener = families.named(opened.family());
        if (!newer || (header != null && !opened.base().equals(position.text()))) {
            return;
        }
        if (header == null) {
            position = opener.position(opened.base());
        }
        header = opened.detached();
        family = opener;
        opening = opened.opening();
        nextBatch = 1;
        unfinished = null;
    }

    private boolean isNext(Batch batch) {
        return header != null
                && batch.epoch() == header.epoch()
                && batch.opening() == opening
                && batch.number() == nextBatch;
    }

    private void apply(Fragment fragment, long index, Consumer<LoggedTransaction> transactions) {
        if (fragment.first()) {
            unfinished = new PartialTransaction(gtid(fragment.gtid()), fragment.timestampMillis());
        }
        if (unfinished == null) {
            return; // Skip the rest of a transaction whose first fragment was dropped.
        }
        unfinished.add(index, fragment.eventBytes());
        if (fragment.last()) {
            PartialTransaction complete = unfinished;
            unfinished = null;
            seq++;
            timestampMillis = complete.timestampMillis();
            last = complete.gtid();
            position = position.plus(complete.gtid());
            transactions.accept(new LoggedTransaction(
                    seq,
                    epoch(),
                    complete.gtid(),
                    timestampMillis,
                    complete.eventBytes(),
                    complete.entries(),
                    fragment.first() ? fragment : null));
        }
    }

    private Gtid gtid(String text) {
        if (family == null) {
            throw new LogCorruptException("transaction " + text + " before any epoch was opened");
        }
        return family.gtid(text);
    }

    /** Resumes a transaction that was incomplete at the time of a snapshot. Only the log has its earlier fragments. */
    void resume(PartialTransaction rest) {
        unfinished = rest;
    }

    /**
     * Returns the state after the last entry. A reader cannot start from this state if there is an {@link #unfinished}
     * transaction.
     */
    Checkpoint checkpoint() {
        return new Checkpoint(
                nextIndex,
                seq,
                epoch(),
                opening,
                nextBatch,
                timestampMillis,
                position.text(),
                last == null ? "" : last.text());
    }

    Committed committed() {
        String name = family == null ? "" : family.name();
        return new Committed(seq, epoch(), name, position, timestampMillis, nextIndex - 1);
    }

    @Nullable
    PartialTransaction unfinished() {
        return unfinished;
    }

    @Nullable
    EpochHeader header() {
        return header;
    }

    @Nullable
    Gtid last() {
        return last;
    }

    EnginePosition position() {
        return position;
    }

    long seq() {
        return seq;
    }

    long nextIndex() {
        return nextIndex;
    }

    /** Returns the open epoch, or 0 if there is none. */
    long epoch() {
        return header == null ? 0 : header.epoch();
    }

    long opening() {
        return opening;
    }

    long nextBatch() {
        return nextBatch;
    }
}
