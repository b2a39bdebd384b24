package io.shareddb.engine.mysql.history;

import io.shareddb.log.archive.LogArchive;
import io.shareddb.log.archive.TransactionCursor;
import io.shareddb.log.archive.TransactionRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads committed transactions by sequence number. Reading in ascending order is fastest. Not thread-safe; performs
 * blocking file I/O.
 */
final class HistoryReader implements AutoCloseable {
    /** The number of bytes of a transaction that are read for an overview that is not in the index. */
    private static final long OVERVIEW_BYTES = 1 << 20;

    /** The distance at which scanning forward costs about as much as seeking to a checkpoint. */
    private static final long NEAR_BYTES = 64 << 10;

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private final LogArchive archive;
    private final @Nullable HistoryIndex index;
    private @Nullable TransactionCursor cursor;
    private @Nullable TransactionRecord current;
    private @Nullable IndexBlock loaded;
    private Map<Long, TransactionOverview> overviews = Map.of();

    HistoryReader(LogArchive archive, @Nullable HistoryIndex index) {
        this.archive = archive;
        this.index = index;
    }

    /**
     * Returns the transaction with the given sequence number.
     *
     * @throws IllegalStateException if the log does not contain the transaction
     */
    TransactionRecord transaction(long seq) throws InterruptedException {
        TransactionCursor open = cursor;
        TransactionRecord at = current;
        if (open == null || at == null || seq < at.seq() || (seq - at.seq() - 1) * at.eventBytes() > NEAR_BYTES) {
            close();
            open = archive.read(seq);
            cursor = open;
            at = null;
        }
        while (at == null || at.seq() < seq) {
            at = open.next(READ_TIMEOUT);
            if (at == null) {
                throw new IllegalStateException("transaction " + seq + " cannot be read");
            }
        }
        current = at;
        return at;
    }

    TransactionOverview overview(long seq) throws InterruptedException {
        TransactionOverview known = indexed(seq);
        return known != null ? known : TransactionDecoder.overview(transaction(seq), OVERVIEW_BYTES);
    }

    long timestampMillis(long seq) throws InterruptedException {
        TransactionOverview known = indexed(seq);
        return known != null ? known.timestampMillis() : transaction(seq).timestampMillis();
    }

    /**
     * Returns the overview of the transaction if it matches the filter. If the beginning of a large transaction does
     * not match, the whole transaction is read.
     */
    Optional<TransactionOverview> matching(long seq, HistoryFilter filter) throws InterruptedException {
        TransactionOverview overview = overview(seq);
        if (!filter.matches(overview) && !overview.complete() && indexed(seq) == null) {
            overview = TransactionDecoder.overview(transaction(seq), Long.MAX_VALUE);
        }
        boolean matches = filter.matches(overview)
                && (filter.key().isEmpty()
                        || !RowSearch.changes(
                                        transaction(seq),
                                        filter.table().orElseThrow(),
                                        filter.key().get(),
                                        0)
                                .isEmpty());
        return matches ? Optional.of(overview) : Optional.empty();
    }

    private @Nullable TransactionOverview indexed(long seq) {
        if (index == null) {
            return null;
        }
        IndexBlock block = index.blockOf(seq);
        if (block != null && !block.equals(loaded)) {
            try {
                overviews = block.overviews();
                loaded = block;
            } catch (IOException e) {
                index.damaged(block, e);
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
