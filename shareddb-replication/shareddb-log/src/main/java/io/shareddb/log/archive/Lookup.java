package io.shareddb.log.archive;

import io.shareddb.log.LogCursor;
import io.shareddb.log.LogEntry;
import io.shareddb.log.Position;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.Families;
import io.shareddb.log.position.Gtid;
import io.shareddb.log.position.PositionCodec;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Searches the transaction history by finding the nearest checkpoint and scanning the log from there. Reads files.
 * Thread-safe.
 */
final class Lookup {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private final ReplicatedLog log;
    private final CheckpointIndex index;
    private final Families families;

    Lookup(ReplicatedLog log, CheckpointIndex index, Families families) {
        this.log = log;
        this.index = index;
        this.families = families;
    }

    /** Receives each transaction of a scan, and returns false to stop the scan. */
    private interface Visitor {
        boolean visit(LoggedTransaction transaction, EnginePosition after);
    }

    /** Returns a sequencer that is positioned at the last checkpoint that matches {@code before}. */
    History historyBefore(Predicate<Checkpoint> before) {
        return open(index.last(before, log.state().firstIndex())
                .orElseThrow(() -> new IllegalStateException(
                        "transactions before log entry " + log.state().firstIndex() + " were dropped by retention")));
    }

    private History open(Checkpoint checkpoint) {
        return new History(families, checkpoint, index.header(checkpoint));
    }

    Resolution resolve(EnginePosition position, Committed end) {
        if (position.equals(end.position())) {
            return new Resolution(end.seq() + 1, false, false);
        }
        if (end.epoch() == 0) { // There is no history yet, so any position of the engine may become its base.
            return new Resolution(1, !position.text().isEmpty(), false);
        }
        PositionCodec family = families.named(end.family());
        Optional<Checkpoint> start = index.last(
                checkpoint -> checkpoint.lastGtid().isEmpty() || position.contains(family.gtid(checkpoint.lastGtid())),
                log.state().firstIndex());
        if (start.isEmpty()) {
            return beforeTheFirst(position);
        }
        History history = open(start.get());
        Found found = new Found(history.seq(), history.last(), history.position());
        scan(history, end.seq(), (transaction, after) -> {
            if (!position.contains(transaction.gtid())) {
                return false;
            }
            found.seq = transaction.seq();
            found.gtid = transaction.gtid();
            found.position = after;
            return true;
        });
        if (found.gtid == null) {
            EpochHeader header = history.header();
            String base = end.seq() == 0 || header == null ? end.position().text() : header.base();
            boolean atBase = position.text().equals(base);
            boolean empty = position.text().isEmpty();
            return new Resolution(1, !atBase && !empty, !atBase && empty);
        }
        return new Resolution(found.seq + 1, !position.equals(found.position), false);
    }

    /** Resolves a position that does not contain even the oldest retained transaction. */
    private Resolution beforeTheFirst(EnginePosition position) {
        Checkpoint first = index.first(log.state().firstIndex()).orElse(Checkpoint.START);
        boolean exactly = !first.position().isEmpty() && position.text().equals(first.position());
        return new Resolution(first.seq() + 1, false, !exactly);
    }

    private static final class Found {
        long seq;

        @Nullable
        Gtid gtid;

        /** The position of an engine that has applied exactly the transactions up to this one. */
        EnginePosition position;

        Found(long seq, @Nullable Gtid gtid, EnginePosition position) {
            this.seq = seq;
            this.gtid = gtid;
            this.position = position;
        }
    }

    OptionalLong seqOf(Gtid gtid, Committed end) {
        if (end.epoch() == 0 || !end.position().contains(gtid)) {
            return OptionalLong.empty();
        }
        Optional<Checkpoint> start = index.last(
                checkpoint -> checkpoint.epoch() == 0
                        || !families.named(end.family())
                                .position(checkpoint.position())
                                .contains(gtid),
                log.state().firstIndex());
        if (start.isEmpty()) {
            return OptionalLong.empty();
        }
        long[] seq = new long[1];
        scan(open(start.get()), end.seq(), (transaction, after) -> {
            if (transaction.gtid().equals(gtid)) {
                seq[0] = transaction.seq();
            }
            return !after.contains(gtid);
        });
        return seq[0] == 0 ? OptionalLong.empty() : OptionalLong.of(seq[0]);
    }

    EnginePosition positionAt(long seq, Committed end) {
        if (seq < 0 || seq > end.seq()) {
            throw new IllegalArgumentException("seq: " + seq + " (expected: 0 to " + end.seq() + ")");
        }
        if (seq == end.seq()) {
            return end.position();
        }
        History history = historyBefore(checkpoint -> checkpoint.seq() <= seq);
        EnginePosition[] position = {history.position()};
        scan(history, seq, (transaction, after) -> {
            // The sequencer itself advances to the end of the entry, which may contain more transactions.
            position[0] = after;
            return true;
        });
        return position[0];
    }

    /**
     * Returns the snapshot metadata of the last checkpoint at or before {@code seq}, with the log position of the entry
     * that precedes it.
     */
    ArchiveMarker markerAt(long seq) {
        long firstIndex = log.state().firstIndex();
        History history = historyBefore(checkpoint -> checkpoint.seq() <= seq);
        long index = history.nextIndex() - 1;
        if (index == 0) {
            return new ArchiveMarker(Position.START, Marker.write(history));
        }
        if (index < firstIndex) {
            throw new IllegalStateException("transaction " + seq + " was dropped by retention");
        }
        try (LogCursor cursor = log.read(index)) {
            LogEntry entry = cursor.next(READ_TIMEOUT);
            if (entry == null) {
                throw new IllegalStateException("log entry " + index + " cannot be read");
            }
            return new ArchiveMarker(entry.position(), Marker.write(history));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while reading the log", e);
        }
    }

    /** Visits the transactions up to {@code endSeq}, which must be committed. */
    private void scan(History history, long endSeq, Visitor visitor) {
        if (history.seq() >= endSeq) {
            return;
        }
        boolean[] done = new boolean[1];
        try (LogCursor cursor = log.read(history.nextIndex())) {
            while (!done[0]) {
                LogEntry entry = cursor.next(READ_TIMEOUT);
                if (entry == null) {
                    throw new IllegalStateException("log entry " + history.nextIndex() + " cannot be read");
                }
                history.apply(
                        entry,
                        transaction -> done[0] = done[0]
                                || transaction.seq() > endSeq
                                || !visitor.visit(transaction, history.position())
                                || transaction.seq() == endSeq);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while reading the log", e);
        }
    }
}
