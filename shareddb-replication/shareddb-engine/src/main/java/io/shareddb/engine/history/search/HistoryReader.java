package io.shareddb.engine.history.search;

import io.shareddb.engine.history.changes.ChangeDecoder;
import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.log.history.Checkpoint;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.history.TimeSearch;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.history.TransactionRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads committed transactions by sequence number. Reading in ascending order is fastest. Not thread-safe; performs
 * blocking file I/O.
 */
final class HistoryReader implements AutoCloseable {
    /** The maximum number of bytes that are read of a transaction whose overview is not in the index. */
    private static final long MAX_OVERVIEW_BYTES = 1 << 20;

    /** The distance at which scanning forward costs about as much as seeking to a checkpoint. */
    private static final long SEEK_THRESHOLD_BYTES = 64 << 10;

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private final LogHistory history;
    private final @Nullable HistoryIndex index;
    private @Nullable TransactionCursor cursor;
    private @Nullable TransactionRecord current;
    private @Nullable IndexBlock loadedBlock;
    private Map<Long, TransactionOverview> overviews = Map.of();

    HistoryReader(LogHistory history, @Nullable HistoryIndex index) {
        this.history = history;
        this.index = index;
    }

    /**
     * Returns the transaction with the given sequence number.
     *
     * @throws IllegalStateException if the log does not contain the transaction
     */
    TransactionRecord transaction(long seq) throws InterruptedException {
        TransactionCursor activeCursor = cursor;
        TransactionRecord candidate = current;
        if (activeCursor == null
                || candidate == null
                || seq < candidate.seq()
                || (seq - candidate.seq() - 1) * candidate.eventBytes() > SEEK_THRESHOLD_BYTES) {
            close();
            activeCursor = history.read(seq);
            cursor = activeCursor;
            candidate = null;
        }
        while (candidate == null || candidate.seq() < seq) {
            candidate = activeCursor.next(READ_TIMEOUT);
            if (candidate == null) {
                throw new IllegalStateException("transaction " + seq + " cannot be read");
            }
        }
        current = candidate;
        return candidate;
    }

    TransactionOverview overview(long seq, ChangeDecoder decoder) throws InterruptedException {
        TransactionOverview indexed = indexedOverview(seq);
        return indexed != null ? indexed : decoder.overview(transaction(seq), MAX_OVERVIEW_BYTES);
    }

    /** Returns the first sequence number, from {@code from} on, that is not older than {@code timestampMillis}. */
    long firstSeqSince(long from, long timestampMillis) throws InterruptedException {
        long seq = Math.max(from, history.seqBefore(timestampMillis) + 1);
        long last = history.committed().seq();
        while (seq <= last && timestampMillis(seq) < timestampMillis) {
            seq++;
        }
        return Math.min(seq, last + 1);
    }

    /** Returns the result of a {@link TimeSearch} in the retained transactions. */
    NavigableSet<Long> statesAt(long millis, long nowMillis) throws InterruptedException {
        TimeSearch search = new TimeSearch(millis);
        long seq = history.firstSeq();
        long last = history.committed().seq();
        for (Checkpoint end : history.checkpoints()) {
            if (seq <= end.seq() && end.seq() <= last) {
                for (; seq < end.seq() && search.mustRead(end.timestampMillis(), end.setbackSeq()); seq++) {
                    search.add(seq, timestampMillis(seq));
                }
                search.add(end.seq(), end.timestampMillis());
                seq = end.seq() + 1;
            }
        }
        for (; seq <= last; seq++) {
            search.add(seq, timestampMillis(seq));
        }
        return search.finish(nowMillis);
    }

    private long timestampMillis(long seq) throws InterruptedException {
        TransactionOverview indexed = indexedOverview(seq);
        return indexed != null ? indexed.timestampMillis() : transaction(seq).timestampMillis();
    }

    /**
     * Returns the overview of the transaction if it matches the filter. If the beginning of a large transaction does
     * not match, the whole transaction is read.
     */
    Optional<TransactionOverview> overviewIfMatches(long seq, HistoryFilter filter, ChangeDecoder decoder)
            throws InterruptedException {
        TransactionOverview overview = overview(seq, decoder);
        if (!filter.matches(overview) && !overview.complete() && indexedOverview(seq) == null) {
            overview = decoder.overview(transaction(seq), Long.MAX_VALUE);
        }
        boolean matches = filter.matches(overview)
                && (filter.key().isEmpty()
                        || !decoder.changesOfRow(
                                        transaction(seq),
                                        filter.table().orElseThrow(),
                                        filter.key().get(),
                                        0)
                                .isEmpty());
        return matches ? Optional.of(overview) : Optional.empty();
    }

    private @Nullable TransactionOverview indexedOverview(long seq) {
        if (index == null) {
            return null;
        }
        IndexBlock block = index.blockOf(seq);
        if (block != null && !block.equals(loadedBlock)) {
            try {
                overviews = block.overviews();
                loadedBlock = block;
            } catch (IOException e) {
                index.discardCorrupt(block, e);
            }
        }
        return overviews.get(seq);
    }

    @Override
    public void close() {
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
    }
}
