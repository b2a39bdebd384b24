package io.shareddb.engine.mysql.history;

import io.shareddb.log.archive.LogArchive;
import io.shareddb.log.archive.TransactionCursor;
import io.shareddb.log.archive.TransactionRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Looks for transactions in the archive: by its index as far as there is one, else by reading. Thread-safe; blocks.
 */
public final class TransactionHistory {
    private static final int STEP_GROWTH = 8;
    private static final int LARGEST_STEP = 1024;

    /** Transactions that are read for a chart; of more, some of each part stand for the others. */
    private static final int MOST_FOR_CHART = 20_000;

    private final LogArchive archive;
    private final Duration patience;

    private final @Nullable HistoryIndex index;

    /** Narrows a search to some transactions. */
    @FunctionalInterface
    public interface Selection {
        /** {@code seq} if it is selected, else an older transaction to ask about next, or 0. */
        long atOrBefore(long seq);
    }

    /** @param patience how long one question may take */
    public TransactionHistory(LogArchive archive, Duration patience) {
        this(archive, null, patience);
    }

    /** The same with an index. */
    public TransactionHistory(LogArchive archive, @Nullable HistoryIndex index, Duration patience) {
        this.index = index;
        this.archive = archive;
        this.patience = patience;
    }

    /** The oldest transaction that is still there; one more than the newest if there is none. */
    public long first() {
        return archive.firstSeq();
    }

    /** The newest transaction; 0 if there is none. */
    public long last() {
        return archive.committed().seq();
    }

    /** The transaction {@code seq}; empty if the history does not have it, or not any more. */
    public Optional<TransactionRecord> find(long seq) throws InterruptedException {
        if (seq < first() || seq > last()) {
            return Optional.empty();
        }
        try (TransactionCursor cursor = archive.read(seq)) {
            return Optional.ofNullable(cursor.next(patience));
        }
    }

    /** The format description of the binlog that {@code transaction} comes from: a whole event. */
    public ByteBuffer formatOf(TransactionRecord transaction) {
        return archive.formatOf(transaction.epoch());
    }

    /**
     * The newest transactions that match.
     *
     * @param before only older ones than this
     * @param fromMillis not older than this, since 1970
     * @param limit how many at most
     */
    public HistoryPage newest(HistoryFilter filter, long before, long fromMillis, int limit)
            throws InterruptedException {
        return newest(filter, seq -> seq, before, fromMillis, limit);
    }

    /** The same among {@code selection}. */
    public HistoryPage newest(HistoryFilter filter, Selection selection, long before, long fromMillis, int limit)
            throws InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        Candidates candidates = new Candidates(index, IndexTerms.anyOf(filter));
        List<TransactionOverview> found = new ArrayList<>();
        long oldest = Math.max(first(), archive.seqBefore(fromMillis) + 1);
        long end = Math.min(before, last() + 1);
        long read = 0;
        try (HistoryReader reader = new HistoryReader(archive, index)) {
            // The log is read forwards only, so the search goes back in steps. The first step always finishes.
            for (int step = 1;
                    end > oldest && found.size() < limit;
                    step = Math.min(LARGEST_STEP, step * STEP_GROWTH)) {
                long wanted = Math.min(step, limit - found.size() + 2 * (read - found.size()));
                Deque<Long> seqs = new ArrayDeque<>();
                long seq = end - 1;
                do {
                    long next = candidates.atOrBefore(selection.atOrBefore(seq));
                    if (next == seq) {
                        seqs.addFirst(seq);
                    }
                    seq = Math.min(next, seq - 1);
                } while (seq >= oldest
                        && seqs.size() < wanted
                        && !isPast(deadline)
                        && (seqs.isEmpty() || seqs.getLast() - seq < LARGEST_STEP));
                Deque<TransactionOverview> part = new ArrayDeque<>();
                for (long candidate : seqs) {
                    if (step > 1 && isPast(deadline)) {
                        return new HistoryPage(found, end, false);
                    }
                    reader.matching(candidate, filter)
                            .filter(match -> match.timestampMillis() >= fromMillis)
                            .ifPresent(part::addFirst);
                }
                part.stream().limit(limit - found.size()).forEach(found::add);
                read += seqs.size();
                end = found.size() == limit ? found.get(limit - 1).seq() : seq + 1;
                if (isPast(deadline)) {
                    break;
                }
            }
        }
        return new HistoryPage(found, end > oldest ? end : 0, end <= oldest || found.size() == limit);
    }

    private static boolean isPast(long deadline) {
        return System.nanoTime() - deadline > 0;
    }

    /**
     * How far a search for a marker has come.
     *
     * @param seq the transaction that has it, if it was found; else the first one that was not looked at
     */
    public record MarkerSearch(boolean found, long seq) {}

    /**
     * Looks for the transaction that was committed with {@code marker}, until the time is up.
     *
     * @param from the first transaction to look at
     * @param to the last one, which is committed
     * @throws IllegalStateException if the log has dropped one of them
     */
    public MarkerSearch findMarker(CommitMarker marker, long from, long to) throws InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        Candidates candidates = new Candidates(index, List.of(IndexTerms.marker(marker)));
        long seq = from;
        try (HistoryReader reader = new HistoryReader(archive, index)) {
            while (seq <= to && (seq == from || !isPast(deadline))) {
                long next = candidates.atOrAfter(seq);
                if (next == seq) {
                    TransactionScan scan = new TransactionScan(reader.transaction(seq));
                    scan.read(Long.MAX_VALUE);
                    if (scan.marker().equals(Optional.of(marker))) {
                        return new MarkerSearch(true, seq);
                    }
                }
                seq = Math.max(next, seq + 1);
            }
        }
        return new MarkerSearch(false, Math.min(seq, to + 1));
    }

    /** The first transaction that is not older than {@code millis} since 1970; one more than the newest if none is. */
    public long firstSince(long millis) throws InterruptedException {
        try (HistoryReader reader = new HistoryReader(archive, index)) {
            return firstSince(reader, first(), millis);
        }
    }

    private long firstSince(HistoryReader reader, long from, long millis) throws InterruptedException {
        long seq = Math.max(from, archive.seqBefore(millis) + 1);
        long last = last();
        while (seq <= last && reader.timestampMillis(seq) < millis) {
            seq++;
        }
        return Math.min(seq, last + 1);
    }

    /**
     * What happened over time, in equal parts. Where there was much, it is estimated from some transactions of each
     * part.
     *
     * @param table {@code database.table}; empty: all
     */
    public List<HistoryBucket> chart(long fromMillis, long toMillis, int parts, Optional<String> table)
            throws InterruptedException {
        long total = archive.seqBefore(toMillis) - archive.seqBefore(fromMillis);
        int sample = total <= MOST_FOR_CHART ? Integer.MAX_VALUE : MOST_FOR_CHART / parts;
        HistoryFilter filter = new HistoryFilter(table, Optional.empty(), Optional.empty());
        List<HistoryBucket> buckets = new ArrayList<>(parts);
        long deadline = System.nanoTime() + patience.toNanos();
        try (HistoryReader bounds = new HistoryReader(archive, index);
                HistoryReader reader = new HistoryReader(archive, index)) {
            long begin = firstSince(bounds, first(), fromMillis);
            boolean few = last() - begin < parts;
            for (int i = 0; i < parts; i++) {
                long end = firstSince(bounds, begin, fromMillis + (toMillis - fromMillis) * (i + 1) / parts);
                List<TransactionOverview> read = new ArrayList<>();
                for (long seq = begin;
                        seq < end && read.size() < sample && (few || seq == begin || !isPast(deadline));
                        seq++) {
                    read.add(reader.overview(seq));
                }
                buckets.add(bucket(read, end - begin, filter));
                begin = end;
            }
        }
        return buckets;
    }

    private static HistoryBucket bucket(List<TransactionOverview> read, long transactions, HistoryFilter filter) {
        long[] sums = new long[4];
        for (TransactionOverview transaction : read) {
            if (!filter.matches(transaction)) {
                continue;
            }
            sums[0]++;
            for (TableCounts changed : transaction.tables()) {
                if (filter.table().map(changed.name()::equals).orElse(true)) {
                    sums[1] += changed.inserted();
                    sums[2] += changed.updated();
                    sums[3] += changed.deleted();
                }
            }
        }
        double scale = read.isEmpty() ? 0 : (double) transactions / read.size();
        return new HistoryBucket(
                Math.round(sums[0] * scale),
                Math.round(sums[1] * scale),
                Math.round(sums[2] * scale),
                Math.round(sums[3] * scale));
    }

    /** The transactions that the index does not rule out for some terms. One thread; reads files. */
    private static final class Candidates {
        private final @Nullable HistoryIndex index;
        private final List<Long> terms;
        private @Nullable IndexBlock loaded;
        private BitSet found = new BitSet();

        Candidates(@Nullable HistoryIndex index, List<Long> terms) {
            this.index = index;
            this.terms = terms;
        }

        /** {@code seq} if it is a candidate, else an older transaction to ask about next. */
        long atOrBefore(long seq) {
            IndexBlock block = load(seq);
            return block == null ? seq : block.first() + found.previousSetBit((int) (seq - block.first()));
        }

        /** {@code seq} if it is a candidate, else a newer transaction to ask about next. */
        long atOrAfter(long seq) {
            IndexBlock block = load(seq);
            if (block == null) {
                return seq;
            }
            int offset = found.nextSetBit((int) (seq - block.first()));
            return offset < 0 ? block.last() + 1 : block.first() + offset;
        }

        private @Nullable IndexBlock load(long seq) {
            if (index == null) {
                return null;
            }
            IndexBlock block = index.blockOf(seq);
            if (block != null && !block.equals(loaded)) {
                try {
                    found = block.find(terms);
                    loaded = block;
                } catch (IOException e) {
                    index.damaged(block, e);
                    return null;
                }
            }
            return block;
        }
    }
}
