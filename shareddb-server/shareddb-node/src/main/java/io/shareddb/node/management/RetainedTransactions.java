package io.shareddb.node.management;

import io.shareddb.api.compat.FluxEndpoints.LoggedTransactions;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.node.member.ClusterMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Looks up the transactions in this node's log by time. Thread-safe.
 *
 * @param member supplies the cluster member, or empty before the node has joined a cluster
 */
record RetainedTransactions(Supplier<Optional<ClusterMember>> member) implements LoggedTransactions {
    private static final Duration READ_TIMEOUT = Duration.ofMillis(100);
    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(5);

    @Override
    public Optional<DateRange> dateRange() {
        return member.get()
                .map(ClusterMember::history)
                .flatMap(log -> read(log, log.firstSeq(), 0, Long.MAX_VALUE, 1).stream()
                        .findFirst()
                        .map(first ->
                                new DateRange(first.timestamp(), log.committed().timestampMillis())));
    }

    @Override
    public List<Entry> between(long startMillis, long endMillis, int maxEntries) {
        return member.get()
                .map(ClusterMember::history)
                .map(log -> read(log, log.seqBefore(startMillis) + 1, startMillis, endMillis, maxEntries))
                .orElse(List.of());
    }

    private List<Entry> read(LogHistory log, long fromSeq, long startMillis, long endMillis, int maxEntries) {
        List<Entry> entries = new ArrayList<>();
        long lastSeq = log.committed().seq();
        long deadline = System.nanoTime() + SCAN_TIMEOUT.toNanos();
        if (fromSeq > lastSeq) {
            return entries;
        }
        try (TransactionCursor cursor = log.read(fromSeq)) {
            TransactionRecord transaction = cursor.next(READ_TIMEOUT);
            while (transaction != null
                    && transaction.timestampMillis() < endMillis
                    && System.nanoTime() - deadline < 0) {
                if (transaction.timestampMillis() >= startMillis) {
                    entries.add(new Entry(transaction.seq(), summarize(transaction), transaction.timestampMillis()));
                }
                transaction =
                        entries.size() == maxEntries || transaction.seq() == lastSeq ? null : cursor.next(READ_TIMEOUT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return entries;
    }

    private String summarize(TransactionRecord transaction) {
        return member.get()
                .flatMap(ClusterMember::nodeHistory)
                .map(history -> history.decoder().summarize(transaction))
                .orElse("");
    }
}
