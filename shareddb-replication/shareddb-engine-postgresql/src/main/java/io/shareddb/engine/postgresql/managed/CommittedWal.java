package io.shareddb.engine.postgresql.managed;

import io.shareddb.engine.DivergedException;
import io.shareddb.engine.postgresql.wal.TimelineHistory;
import io.shareddb.engine.postgresql.wal.WalDirectory;
import io.shareddb.engine.postgresql.wal.WalParser;
import io.shareddb.engine.postgresql.wal.WalPiece;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.history.TransactionRecord;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/** Looks up WAL in the committed history. Methods block and read the log's files. Thread-safe. */
record CommittedWal(LogHistory history) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Returns the end of the history. Does not block. */
    WalPosition end() {
        return WalPosition.of(history.committed().position());
    }

    /** Returns the next transaction, and waits for it if necessary. */
    static TransactionRecord next(TransactionCursor cursor) throws IOException {
        try {
            TransactionRecord next = cursor.next(TIMEOUT);
            if (next == null) {
                throw new IOException("the Raft log has not advanced for " + TIMEOUT.toSeconds() + " s");
            }
            return next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the Raft log");
        }
    }

    /** Returns a transaction, or empty if the log does not have it yet or no longer has it. */
    Optional<TransactionRecord> transaction(long seq) throws IOException {
        if (seq < history.firstSeq() || seq > history.committed().seq()) {
            return Optional.empty();
        }
        try (TransactionCursor cursor = history.read(seq)) {
            return Optional.of(next(cursor));
        }
    }

    /** Returns whether the log still has all WAL after {@code position}. */
    boolean reachesBackTo(WalPosition position) {
        return position.contains(WalPosition.of(history.positionAt(history.firstSeq() - 1)));
    }

    /** Passes on the log's WAL of {@code timelines} from {@code fromLsn} to at least {@code toLsn}. */
    void copy(TimelineHistory timelines, long fromLsn, long toLsn, WalPiece.Sink sink) throws IOException {
        long first = history.firstSeq();
        for (long last = history.committed().seq(); first < last; ) {
            long middle = (first + last) >>> 1;
            if (WalPosition.of(history.positionAt(middle)).contains(timelines.positionAt(fromLsn))) {
                last = middle;
            } else {
                first = middle + 1;
            }
        }
        try (TransactionCursor cursor = history.read(first)) {
            for (long lsn = fromLsn; lsn < toLsn; ) {
                WalPiece piece = WalPiece.open(next(cursor)).orElse(null);
                if (piece != null && timelines.passesThrough(piece.end())) {
                    piece.copyTo(fromLsn, sink);
                    lsn = piece.end().lsn();
                }
            }
        }
    }

    /** Returns the point at which the history left the timeline of {@code position}, if it was ever on it. */
    Optional<WalPosition> forkOf(WalPosition position) {
        long seq = history.resolve(position).nextSeq() - 1;
        return Optional.of(WalPosition.of(history.positionAt(seq)))
                .filter(fork -> fork.timeline().equals(position.timeline()));
    }

    /**
     * Compares the last bytes of an engine's WAL with the log. Positions cannot reveal that a standby's files were
     * started as a primary without a promotion, because that server stays on the same timeline.
     *
     * @throws DivergedException if the bytes differ
     */
    void compare(WalDirectory wal, WalPosition position) throws IOException {
        long nextSeq = history.resolve(position).nextSeq();
        for (long seq = nextSeq - 1; seq <= nextSeq; seq++) {
            Optional<TransactionRecord> transaction = transaction(seq);
            Optional<WalPiece> piece = transaction.isPresent() ? WalPiece.open(transaction.get()) : Optional.empty();
            if (piece.isPresent() && position.isWithin(piece.get().end())) {
                compare(wal, position, piece.get());
            }
        }
    }

    private static void compare(WalDirectory wal, WalPosition position, WalPiece piece) throws IOException {
        piece.copyTo(WalParser.segmentStart(position.lsn()), (lsn, bytes, length) -> {
            int shared = (int) Math.max(0, Math.min(length, position.lsn() - lsn));
            byte[] own = wal.read(position.timeline().number(), lsn, shared);
            if (!Arrays.equals(own, 0, own.length, bytes, 0, shared)) {
                throw new DivergedException("the engine's WAL before " + position + " differs from the Raft log");
            }
        });
    }
}
