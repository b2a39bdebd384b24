package io.shareddb.log.history;

import io.shareddb.log.LogCursor;
import io.shareddb.log.LogEntry;
import io.shareddb.log.RetainedLog;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.PositionCodec;
import io.shareddb.log.position.PositionCodecs;
import io.shareddb.log.position.TransactionId;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Searches the transaction history by finding the nearest checkpoint and scanning the log from there. Reads files.
 * Thread-safe.
 */
final class HistoryLookup {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private final RetainedLog log;
    private final CheckpointIndex checkpoints;
    private final PositionCodecs codecs;

    HistoryLookup(RetainedLog log, CheckpointIndex checkpoints, PositionCodecs codecs) {
        this.log = log;
        this.checkpoints = checkpoints;
        this.codecs = codecs;
    }

    /** Receives each transaction of a scan, and returns false to stop the scan. */
    private interface Visitor {
        boolean visit(LoggedTransaction transaction, EnginePosition positionAfter);
    }

    /** Returns a sequencer that is positioned at the last checkpoint that matches {@code before}. */
    TransactionSequencer sequencerBefore(Predicate<Checkpoint> before) {
        return sequencerAt(checkpoints
                .findLast(before, log.firstIndex())
                .orElseThrow(() -> new IllegalStateException(
                        "transactions before log entry " + log.firstIndex() + " were dropped by retention")));
    }

    private TransactionSequencer sequencerAt(Checkpoint checkpoint) {
        return new TransactionSequencer(codecs, checkpoint, checkpoints.header(checkpoint));
    }

    PositionResolution resolve(EnginePosition position, CommitPoint commitPoint) {
        if (position.equals(commitPoint.position())) {
            return new PositionResolution(commitPoint.seq() + 1, false, false);
        }
        if (commitPoint.epoch() == 0) { // There is no history yet, so any position of the engine may become its base.
            return new PositionResolution(1, !position.text().isEmpty(), false);
        }
        PositionCodec codec = codecs.forName(commitPoint.family());
        Optional<Checkpoint> start = checkpoints.findLast(
                checkpoint -> checkpoint.lastId().isEmpty()
                        || position.contains(codec.parseTransactionId(checkpoint.lastId())),
                log.firstIndex());
        if (start.isEmpty()) {
            return resolveBeforeOldest(position);
        }
        TransactionSequencer sequencer = sequencerAt(start.get());
        LastMatch match = new LastMatch(sequencer.seq(), sequencer.lastId(), sequencer.position());
        scan(sequencer, commitPoint.seq(), (transaction, positionAfter) -> {
            if (!position.contains(transaction.transactionId())) {
                match.withinNext = position.isWithin(transaction.transactionId());
                return false;
            }
            match.seq = transaction.seq();
            match.transactionId = transaction.transactionId();
            match.position = positionAfter;
            return true;
        });
        if (match.withinNext) {
            return new PositionResolution(match.seq + 1, false, false);
        }
        if (match.transactionId == null) {
            EpochHeader header = sequencer.header();
            String base = commitPoint.seq() == 0 || header == null
                    ? commitPoint.position().text()
                    : header.base();
            boolean atBase = position.text().equals(base);
            boolean empty = position.text().isEmpty();
            return new PositionResolution(1, !atBase && !empty, !atBase && empty);
        }
        return new PositionResolution(match.seq + 1, !position.equals(match.position), false);
    }

    /** Resolves a position that does not contain even the oldest retained transaction. */
    private PositionResolution resolveBeforeOldest(EnginePosition position) {
        Checkpoint first = checkpoints.findFirst(log.firstIndex()).orElse(Checkpoint.START);
        boolean atOldest = !first.position().isEmpty() && position.text().equals(first.position());
        return new PositionResolution(first.seq() + 1, false, !atOldest);
    }

    private static final class LastMatch {
        long seq;
        boolean withinNext;

        @Nullable
        TransactionId transactionId;

        /** The position of an engine that has applied exactly the transactions up to this one. */
        EnginePosition position;

        LastMatch(long seq, @Nullable TransactionId transactionId, EnginePosition position) {
            this.seq = seq;
            this.transactionId = transactionId;
            this.position = position;
        }
    }

    OptionalLong seqOf(TransactionId transactionId, CommitPoint commitPoint) {
        if (commitPoint.epoch() == 0 || !commitPoint.position().contains(transactionId)) {
            return OptionalLong.empty();
        }
        Optional<Checkpoint> start = checkpoints.findLast(
                checkpoint -> checkpoint.epoch() == 0
                        || !codecs.forName(commitPoint.family())
                                .parsePosition(checkpoint.position())
                                .contains(transactionId),
                log.firstIndex());
        if (start.isEmpty()) {
            return OptionalLong.empty();
        }
        long[] seq = new long[1];
        scan(sequencerAt(start.get()), commitPoint.seq(), (transaction, positionAfter) -> {
            if (transaction.transactionId().equals(transactionId)) {
                seq[0] = transaction.seq();
            }
            return !positionAfter.contains(transactionId);
        });
        return seq[0] == 0 ? OptionalLong.empty() : OptionalLong.of(seq[0]);
    }

    EnginePosition positionAt(long seq, CommitPoint commitPoint) {
        if (seq < 0 || seq > commitPoint.seq()) {
            throw new IllegalArgumentException("seq: " + seq + " (expected: 0 to " + commitPoint.seq() + ")");
        }
        if (seq == commitPoint.seq()) {
            return commitPoint.position();
        }
        TransactionSequencer sequencer = sequencerBefore(checkpoint -> checkpoint.seq() <= seq);
        EnginePosition[] position = {sequencer.position()};
        scan(sequencer, seq, (transaction, positionAfter) -> {
            // The sequencer itself advances to the end of the entry, which may contain more transactions.
            position[0] = positionAfter;
            return true;
        });
        return position[0];
    }

    /** Visits the transactions up to {@code endSeq}, which must be committed. */
    private void scan(TransactionSequencer sequencer, long endSeq, Visitor visitor) {
        if (sequencer.seq() >= endSeq) {
            return;
        }
        boolean[] done = new boolean[1];
        try (LogCursor cursor = log.read(sequencer.nextIndex())) {
            while (!done[0]) {
                LogEntry entry = cursor.next(READ_TIMEOUT);
                if (entry == null) {
                    throw new IllegalStateException("log entry " + sequencer.nextIndex() + " cannot be read");
                }
                sequencer.apply(
                        entry,
                        transaction -> done[0] = done[0]
                                || transaction.seq() > endSeq
                                || !visitor.visit(transaction, sequencer.position())
                                || transaction.seq() == endSeq);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while reading the log", e);
        }
    }
}
