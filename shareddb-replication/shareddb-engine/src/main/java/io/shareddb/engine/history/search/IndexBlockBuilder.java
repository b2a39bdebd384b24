package io.shareddb.engine.history.search;

import io.shareddb.engine.history.changes.ChangeDecoder;
import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.log.archive.TransactionRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Collects consecutive transactions for an {@link IndexBlock}, using about 1 MB of memory. Not thread-safe. */
final class IndexBlockBuilder {
    private static final int MAX_TRANSACTIONS = 4096;
    private static final long MAX_BYTES = 8 << 20;
    private static final int MAX_POSTINGS = 60_000;

    /**
     * The maximum number of keys indexed for one transaction. If a transaction has more, every key search on the
     * affected tables reads it.
     */
    private static final int MAX_KEYS_PER_TRANSACTION = 70_000;

    /**
     * The transaction size from which the overview is stored in the block. Overviews of smaller transactions are read
     * from the log.
     */
    private static final long LARGE_TRANSACTION_BYTES = 16 << 10;

    private final long firstSeq;
    private final List<TransactionOverview> overviews = new ArrayList<>();
    private long[] postings = new long[1024];
    private int postingCount;
    private int transactionCount;
    private long bytes;

    IndexBlockBuilder(long firstSeq) {
        this.firstSeq = firstSeq;
    }

    long firstSeq() {
        return firstSeq;
    }

    /** Returns the sequence number of the next transaction to add. */
    long nextSeq() {
        return firstSeq + transactionCount;
    }

    boolean isFull() {
        return transactionCount >= MAX_TRANSACTIONS || bytes >= MAX_BYTES || postingCount >= MAX_POSTINGS;
    }

    /**
     * Adds a transaction, and calls {@code throttle} between its events. The builder must be discarded after an
     * exception.
     */
    void add(TransactionRecord transaction, ChangeDecoder decoder, Runnable throttle) {
        int limit = postingCount + MAX_KEYS_PER_TRANSACTION;
        Set<String> overflowedTables = new HashSet<>();
        Predicate<String> wantsKeys = table -> {
            throttle.run();
            if (postingCount >= limit) {
                overflowedTables.add(table);
            }
            return postingCount < limit;
        };
        ChangeDecoder.Scan scan =
                decoder.scan(transaction, wantsKeys, (table, key) -> addPosting(IndexTerms.key(table, key)));
        TransactionOverview overview = scan.overview();
        overflowedTables.forEach(table -> addPosting(IndexTerms.anyKey(table)));
        IndexTerms.of(overview).forEach(this::addPosting);
        scan.marker().ifPresent(marker -> addPosting(IndexTerms.marker(marker)));
        if (overview.bytes() >= LARGE_TRANSACTION_BYTES && overview.statements().isEmpty()) {
            overviews.add(overview);
        }
        transactionCount++;
        bytes += overview.bytes();
    }

    private void addPosting(long term) {
        if (postingCount == postings.length) {
            postings = Arrays.copyOf(postings, 2 * postingCount);
        }
        postings[postingCount++] = IndexBlock.posting(term, transactionCount);
    }

    IndexBlock write(Path directory) throws IOException {
        long[] sorted = Arrays.copyOf(postings, postingCount);
        Arrays.sort(sorted);
        return IndexBlock.write(directory, firstSeq, nextSeq() - 1, sorted, overviews);
    }
}
