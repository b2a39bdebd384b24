package io.shareddb.engine.history.search;

import io.shareddb.engine.history.changes.ChangeDecoder;
import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An index from tables and rows to the transactions that changed them. The index is derived from the log, and any part
 * of it may be missing. Searches read the log for transactions that are not indexed.
 *
 * <p>Thread-safe, but only one thread may call {@link #update}.
 */
public final class HistoryIndex {
    private static final Logger log = LoggerFactory.getLogger(HistoryIndex.class);

    private final Path directory;
    private final LogHistory history;
    private final ChangeDecoder decoder;
    private final NavigableMap<Long, IndexBlock> blocks = new ConcurrentSkipListMap<>();
    private @Nullable IndexBlockBuilder partialBlock;

    /** Opens the index in {@code directory}. The directory must be deleted whenever the log is replaced. */
    public HistoryIndex(Path directory, LogHistory history, ChangeDecoder decoder) throws IOException {
        this.directory = directory;
        this.history = history;
        this.decoder = decoder;
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                files.flatMap(file -> IndexBlock.of(file).stream())
                        .forEach(block -> blocks.put(block.firstSeq(), block));
            }
        }
    }

    /**
     * Deletes the blocks whose transactions have left the log, and builds the oldest missing block.
     *
     * @param throttle called frequently; it may block to slow the work down, or throw to abort it
     * @return whether a block was completed, in which case more work may remain
     */
    public boolean update(Runnable throttle) throws IOException, InterruptedException {
        long lastSeq = history.committed().seq();
        long oldestSeq = history.firstSeq();
        long startSeq = oldestSeq;
        for (IndexBlock block : blocks.values()) {
            if (block.lastSeq() < oldestSeq) {
                delete(block);
            } else if (block.firstSeq() <= startSeq) {
                startSeq = Math.max(startSeq, block.lastSeq() + 1);
            }
        }
        long endSeq = Objects.requireNonNullElse(blocks.higherKey(startSeq), Long.MAX_VALUE);
        IndexBlockBuilder builder = partialBlock != null && partialBlock.firstSeq() == startSeq
                ? partialBlock
                : new IndexBlockBuilder(startSeq);
        partialBlock = null;
        try (HistoryReader reader = new HistoryReader(history, null)) {
            while (!builder.isFull() && builder.nextSeq() < endSeq) {
                if (builder.nextSeq() > lastSeq) {
                    partialBlock = builder;
                    return false;
                }
                throttle.run();
                builder.add(reader.transaction(builder.nextSeq()), decoder, throttle);
            }
        }
        Files.createDirectories(directory);
        blocks.put(startSeq, builder.write(directory));
        return true;
    }

    /** Returns the block that covers {@code seq}, or null if there is none. */
    @Nullable
    IndexBlock blockOf(long seq) {
        Map.Entry<Long, IndexBlock> floor = blocks.floorEntry(seq);
        return floor != null && floor.getValue().lastSeq() >= seq ? floor.getValue() : null;
    }

    /** Deletes an unreadable block. The next update rebuilds it. */
    void discardCorrupt(IndexBlock block, IOException cause) {
        log.info("{} cannot be read and will be recreated: {}", block.file(), FailureText.of(cause));
        delete(block);
    }

    private synchronized void delete(IndexBlock block) {
        if (!block.equals(blocks.get(block.firstSeq()))) {
            return;
        }
        try {
            Files.deleteIfExists(block.file());
        } catch (IOException e) {
            log.warn("cannot delete {}: {}", block.file(), FailureText.of(e));
        }
        blocks.remove(block.firstSeq());
    }

    /** Collects consecutive transactions for an {@link IndexBlock}, using about 1 MB of memory. Not thread-safe. */
    private static final class IndexBlockBuilder {
        private static final int MAX_TRANSACTIONS = 4096;
        private static final long MAX_BYTES = 8 << 20;
        private static final int MAX_POSTINGS = 60_000;

        /**
         * The maximum number of keys indexed for one transaction. If a transaction has more, every key search on the
         * affected tables reads it.
         */
        private static final int MAX_KEYS_PER_TRANSACTION = 70_000;

        /**
         * The minimum size of a transaction whose overview is stored in the block. Overviews of smaller transactions
         * are read from the log.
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
            int postingLimit = postingCount + MAX_KEYS_PER_TRANSACTION;
            Set<String> unindexedTables = new HashSet<>();
            Predicate<String> wantsKeys = table -> {
                throttle.run();
                // A restore writes every row to a staging table, but users search under the table's final name.
                boolean indexed = postingCount < postingLimit && !decoder.isStagingTable(table);
                if (!indexed) {
                    unindexedTables.add(table);
                }
                return indexed;
            };
            TransactionOverview overview =
                    decoder.scan(transaction, wantsKeys, (table, key) -> addPosting(IndexTerms.key(table, key)));
            unindexedTables.forEach(table -> addPosting(IndexTerms.anyKey(table)));
            IndexTerms.of(overview).forEach(this::addPosting);
            if (overview.bytes() >= LARGE_TRANSACTION_BYTES
                    && overview.statements().isEmpty()) {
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
}
