package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.log.archive.LogExcerpt.Moment;
import io.shareddb.log.archive.LogExcerpt.Span;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * The states that one generation of the archive can reconstruct, according to the names of its objects. Immutable.
 *
 * @param bases the backups from which a rebuild can start, newest first
 * @param chains the gapless runs of excerpts, oldest first
 */
record Survey(List<Base> bases, List<Chain> chains) {
    /**
     * A backup from which a rebuild can start.
     *
     * @param start the last excerpt from which the log can continue the backup, if there is one
     */
    record Base(Backup backup, Optional<Span> start) {}

    /** A run of excerpts without a gap, whose newest excerpt is {@code last}. */
    record Chain(long firstIndex, Span last) {}

    /**
     * Lists a generation.
     *
     * @param backups the cluster's complete backups in the same target
     * @param usable rejects the excerpts that are known to be damaged
     */
    static Survey of(ArchiveStore store, int generation, List<Backup> backups, Predicate<Span> usable)
            throws IOException {
        List<Backup> seeds = backups.stream()
                .filter(Backup::canSeedRebuild)
                .sorted(Comparator.comparingLong(Backup::lastSeq)
                        .thenComparing(Backup::time)
                        .reversed())
                .toList();
        List<Chain> chains = new ArrayList<>();
        Map<Backup, Span> starts = new HashMap<>();
        store.listExcerpts(generation, span -> {
            if (usable.test(span) && extend(chains, span) && span.startsBetweenTransactions()) {
                long chainStart = chains.get(chains.size() - 1).firstIndex();
                for (Backup seed : seeds) {
                    // An earlier start is better, because a replay may examine the backup's last transaction.
                    Span known = starts.get(seed);
                    boolean first = known == null || known.firstIndex() < chainStart;
                    if (span.startSeq() < seed.lastSeq() || (span.startSeq() == seed.lastSeq() && first)) {
                        starts.put(seed, span);
                    }
                }
            }
        });
        return new Survey(
                seeds.stream()
                        .map(seed -> new Base(seed, Optional.ofNullable(starts.get(seed))))
                        .toList(),
                List.copyOf(chains));
    }

    /** Adds an excerpt to the last chain or starts a chain. Returns false if the excerpt has no new entries. */
    private static boolean extend(List<Chain> chains, Span span) {
        Chain current = chains.isEmpty() ? null : chains.get(chains.size() - 1);
        if (current == null || span.firstIndex() > current.last().lastIndex() + 1) {
            return chains.add(new Chain(span.firstIndex(), span));
        }
        boolean longer = span.lastIndex() > current.last().lastIndex();
        if (longer) {
            chains.set(chains.size() - 1, new Chain(current.firstIndex(), span));
        }
        return longer;
    }

    /** Returns the chain that continues {@code base}. That chain may not have reached the backup yet. */
    Optional<Chain> chainOf(Base base) {
        return base.start().flatMap(start -> chains.stream()
                .filter(chain -> chain.firstIndex() <= start.firstIndex())
                .reduce((earlier, later) -> later));
    }

    /** Returns the latest state that a rebuild from {@code base} can reach. */
    Moment reach(Base base) {
        Backup backup = base.backup();
        return chainOf(base)
                .map(Chain::last)
                .filter(last -> last.lastSeq() > backup.lastSeq())
                .map(last -> new Moment(last.lastSeq(), last.lastMillis()))
                .orElse(new Moment(backup.lastSeq(), backup.time().toEpochMilli()));
    }

    /** Returns the newest backup from which a rebuild can reach the transaction {@code seq}. */
    Optional<Base> baseFor(long seq) {
        return bases.stream()
                .filter(base -> base.backup().lastSeq() <= seq && reach(base).seq() >= seq)
                .findFirst();
    }

    /** Returns the latest state before {@code seq} at which a reconstructible range ends. */
    Optional<Moment> lastReachBefore(long seq) {
        return bases.stream()
                .map(this::reach)
                .filter(reach -> reach.seq() < seq)
                .max(Comparator.comparingLong(Moment::seq));
    }

    /** Returns the last transaction that any object is known to hold. */
    long lastSeq() {
        return LongStream.concat(
                        chains.stream().mapToLong(chain -> chain.last().lastSeq()),
                        bases.stream().mapToLong(base -> base.backup().lastSeq()))
                .max()
                .orElse(0);
    }
}
