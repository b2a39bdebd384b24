package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import io.shareddb.log.archive.TransactionRecord;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Collects consecutive transactions for an {@link IndexBlock}, using about 1 MB of memory. Not thread-safe. */
final class BlockBuilder {
    private static final int MOST_TRANSACTIONS = 4096;
    private static final long MOST_BYTES = 8 << 20;
    private static final int MOST_POSTINGS = 60_000;

    /**
     * The maximum number of keys indexed for one transaction. If a transaction has more, every key search on the
     * affected tables reads it.
     */
    private static final int MOST_KEYS = 70_000;

    /**
     * The transaction size from which the overview is stored in the block. Overviews of smaller transactions are read
     * from the log.
     */
    private static final long LARGE_BYTES = 16 << 10;

    private final long first;
    private final List<TransactionOverview> overviews = new ArrayList<>();
    private long[] postings = new long[1024];
    private int size;
    private int transactions;
    private long bytes;

    BlockBuilder(long first) {
        this.first = first;
    }

    long first() {
        return first;
    }

    /** Returns the sequence number of the next transaction to add. */
    long next() {
        return first + transactions;
    }

    boolean isFull() {
        return transactions >= MOST_TRANSACTIONS || bytes >= MOST_BYTES || size >= MOST_POSTINGS;
    }

    /**
     * Adds a transaction, and calls {@code pace} between its events. The builder must be discarded after an exception.
     */
    void add(TransactionRecord transaction, Runnable pace) {
        int limit = size + MOST_KEYS;
        Set<String> unlisted = new HashSet<>();
        TransactionScan scan = new TransactionScan(transaction);
        TransactionOverview overview = scan.read(Long.MAX_VALUE, new TransactionScan.Keys() {
            @Override
            public boolean wanted(String table) {
                pace.run();
                if (size >= limit) {
                    unlisted.add(table);
                }
                return size < limit;
            }

            @Override
            public void key(String key, TableMapEvent table, ByteBuf event) {
                post(IndexTerms.key(table.name(), key));
            }
        });
        unlisted.forEach(table -> post(IndexTerms.anyKey(table)));
        IndexTerms.of(overview).forEach(this::post);
        scan.marker().ifPresent(marker -> post(IndexTerms.marker(marker)));
        if (overview.bytes() >= LARGE_BYTES && overview.statements().isEmpty()) {
            overviews.add(overview);
        }
        transactions++;
        bytes += overview.bytes();
    }

    private void post(long term) {
        if (size == postings.length) {
            postings = Arrays.copyOf(postings, 2 * size);
        }
        postings[size++] = IndexBlock.posting(term, transactions);
    }

    IndexBlock write(Path directory) throws IOException {
        long[] sorted = Arrays.copyOf(postings, size);
        Arrays.sort(sorted);
        return IndexBlock.write(directory, first, next() - 1, sorted, overviews);
    }
}
