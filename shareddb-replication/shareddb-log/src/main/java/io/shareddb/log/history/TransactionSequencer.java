package io.shareddb.log.history;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.LogEntry;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.InitialPosition;
import io.shareddb.log.position.LogMark;
import io.shareddb.log.position.PositionCodec;
import io.shareddb.log.position.PositionCodecs;
import io.shareddb.log.position.TransactionId;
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
final class TransactionSequencer {
    /** A timestamp that precedes its predecessor by at most this much is ordinary skew, and is raised to it. */
    private static final long MAX_SKEW_MILLIS = 2_000;

    private final PositionCodecs codecs;

    private long nextIndex;
    private long digest;
    private long seq;
    private long generation;
    private long nextBatch;
    private long timestampMillis;
    private long setbackSeq;
    private EnginePosition position;
    private @Nullable PositionCodec codec;
    private @Nullable EpochHeader header;
    private @Nullable TransactionId lastId;
    private @Nullable PartialTransaction partialTransaction;

    /** Creates a sequencer that is positioned at the start of the log. */
    TransactionSequencer(PositionCodecs codecs) {
        this(codecs, Checkpoint.START, null);
    }

    /**
     * Creates a sequencer that resumes from a checkpoint.
     *
     * @param header the header of the checkpoint's epoch; null only if the epoch is 0
     */
    TransactionSequencer(PositionCodecs codecs, Checkpoint checkpoint, @Nullable EpochHeader header) {
        this.codecs = codecs;
        this.nextIndex = checkpoint.nextIndex();
        this.digest = checkpoint.digest();
        this.seq = checkpoint.seq();
        this.generation = checkpoint.generation();
        this.nextBatch = checkpoint.nextBatch();
        this.timestampMillis = checkpoint.timestampMillis();
        this.setbackSeq = checkpoint.setbackSeq();
        this.header = header;
        if (header == null) {
            this.position = InitialPosition.POSITION;
        } else {
            this.codec = codecs.forName(header.family());
            this.position = codec.parsePosition(checkpoint.position());
            this.lastId = checkpoint.lastId().isEmpty() ? null : codec.parseTransactionId(checkpoint.lastId());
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
        digest = LogMark.extend(digest, payload);
        if (payload.hasRemaining()) {
            LogPayload content = LogPayload.read(payload);
            if (content instanceof EpochHeader newHeader) {
                openEpoch(newHeader);
            } else if (content instanceof Batch batch && isNextBatch(batch)) {
                nextBatch++;
                for (Fragment fragment : batch.fragments()) {
                    apply(fragment, index, transactions);
                }
            }
        }
        nextIndex = index + 1;
    }

    private void openEpoch(EpochHeader newHeader) {
        boolean newer =
                newHeader.epoch() > epoch() || (newHeader.epoch() == epoch() && newHeader.generation() > generation);
        PositionCodec newCodec = codecs.forName(newHeader.family());
        if (!newer || (header != null && !newHeader.base().equals(position.text()))) {
            return;
        }
        if (header == null) {
            position = newCodec.parsePosition(newHeader.base());
        }
        header = newHeader.detachedCopy();
        codec = newCodec;
        generation = newHeader.generation();
        nextBatch = 1;
        partialTransaction = null;
    }

    private boolean isNextBatch(Batch batch) {
        return header != null
                && batch.epoch() == header.epoch()
                && batch.generation() == generation
                && batch.number() == nextBatch;
    }

    private void apply(Fragment fragment, long index, Consumer<LoggedTransaction> transactions) {
        if (fragment.first()) {
            partialTransaction = new PartialTransaction(parseId(fragment.transactionId()), fragment.timestampMillis());
        }
        if (partialTransaction == null) {
            return; // Skip the rest of a transaction whose first fragment was dropped.
        }
        partialTransaction.addFragment(index, fragment.eventBytes());
        if (fragment.last()) {
            PartialTransaction complete = partialTransaction;
            partialTransaction = null;
            seq++;
            long captured = complete.timestampMillis();
            setbackSeq = captured < timestampMillis - MAX_SKEW_MILLIS ? seq : setbackSeq;
            timestampMillis = setbackSeq == seq ? captured : Math.max(timestampMillis, captured);
            lastId = complete.transactionId();
            position = position.plus(complete.transactionId());
            transactions.accept(new LoggedTransaction(
                    seq,
                    epoch(),
                    complete.transactionId(),
                    timestampMillis,
                    complete.eventBytes(),
                    complete.entryIndexes(),
                    fragment.first() ? fragment : null));
        }
    }

    private TransactionId parseId(String text) {
        if (codec == null) {
            throw new LogCorruptException("transaction " + text + " before any epoch was opened");
        }
        return codec.parseTransactionId(text);
    }

    /** Resumes a transaction that was incomplete at the time of a snapshot. Only the log has its earlier fragments. */
    void resume(PartialTransaction partial) {
        partialTransaction = partial;
    }

    /**
     * Returns the state after the last entry. A reader cannot start from this state if there is a
     * {@link #partialTransaction}.
     */
    Checkpoint checkpoint() {
        return new Checkpoint(
                nextIndex,
                seq,
                epoch(),
                generation,
                nextBatch,
                timestampMillis,
                setbackSeq,
                position.text(),
                lastId == null ? "" : lastId.text(),
                digest);
    }

    CommitPoint commitPoint() {
        String name = codec == null ? "" : codec.name();
        return new CommitPoint(seq, epoch(), name, position, timestampMillis, nextIndex - 1, digest);
    }

    @Nullable
    PartialTransaction partialTransaction() {
        return partialTransaction;
    }

    @Nullable
    EpochHeader header() {
        return header;
    }

    @Nullable
    TransactionId lastId() {
        return lastId;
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

    long generation() {
        return generation;
    }

    long nextBatch() {
        return nextBatch;
    }
}
