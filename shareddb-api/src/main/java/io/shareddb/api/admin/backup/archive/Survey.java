package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.archive.ArchiveStore.DamagedObjectException;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.log.history.LogExcerpt.Span;
import io.shareddb.log.position.LogMark;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The states that one generation of the archive can reconstruct. An excerpt continues only the excerpt that ends at its
 * start mark, and a chain continues only the backups whose marks it contains. Objects of different histories therefore
 * never meet, even in one generation. The memory does not grow with the length of a chain. Not thread-safe.
 */
final class Survey {
    private final ArchiveStore store;
    private final int generation;
    private final Optional<LogMark> tip;
    private final Predicate<StoredExcerpt> usable;
    private final List<Backup> seeds;
    private final long oldestSeq;
    private long excerpts;
    private final Set<LogMark> marks = new HashSet<>();
    private final Map<StoredExcerpt, String> damaged = new LinkedHashMap<>();
    private final Map<LogMark, Chain> ends = new LinkedHashMap<>();
    /** The chains that already have a continuation. Another leader may have written a second one. */
    private final Map<LogMark, Chain> continued = new HashMap<>();

    /**
     * A run of excerpts without a gap.
     *
     * @param firstSeq the oldest state from which a replay can start, or {@link Long#MAX_VALUE}
     * @param neededIndex the first entry that the oldest backup may need
     * @param marks the marks of backups and the tip that the chain contains, each with its excerpt
     */
    record Chain(long firstIndex, long firstSeq, long neededIndex, Span last, Map<LogMark, Span> marks) {}

    /** A backup, and a chain that continues it. */
    record Base(Backup backup, Chain chain) {
        boolean reaches(long seq) {
            return backup.lastSeq() <= seq && seq <= chain.last().lastSeq();
        }

        /** Returns a time that does not precede the backup's last transaction, on the leader's clock. */
        long millis() {
            return Objects.requireNonNull(chain.marks().get(backup.mark())).lastMillis();
        }
    }

    /**
     * Lists a generation.
     *
     * @param tip a mark that identifies the history of interest
     * @param backups the cluster's complete backups in the same target
     * @param usable rejects the excerpts that are known to be unreadable
     */
    Survey(
            ArchiveStore store,
            int generation,
            Optional<LogMark> tip,
            List<Backup> backups,
            Predicate<StoredExcerpt> usable)
            throws IOException {
        this.store = store;
        this.generation = generation;
        this.tip = tip;
        this.usable = usable;
        this.seeds = backups.stream()
                .filter(Backup::canSeedRebuild)
                .sorted(Comparator.comparingLong(Backup::lastSeq)
                        .thenComparing(Backup::time)
                        .reversed())
                .toList();
        this.oldestSeq = seeds.stream().mapToLong(Backup::lastSeq).min().orElse(Long.MAX_VALUE);
        seeds.forEach(seed -> marks.add(seed.mark()));
        tip.ifPresent(marks::add);
        store.listExcerpts(generation, excerpt -> {
            excerpts++;
            try {
                if (usable.test(excerpt)) {
                    add(excerpt);
                }
            } catch (DamagedObjectException e) {
                damaged.put(excerpt, String.valueOf(e.getMessage()));
            }
        });
    }

    private void add(StoredExcerpt excerpt) throws IOException {
        Span span = excerpt.span();
        continued.keySet().removeIf(end -> end.index() < span.start().index());
        Chain before = ends.getOrDefault(
                span.start(),
                continued.getOrDefault(
                        span.start(), new Chain(span.firstIndex(), Long.MAX_VALUE, span.firstIndex(), span, Map.of())));
        Map<LogMark, Span> found = before.marks();
        for (LogMark mark : marks) {
            if (store.contains(generation, excerpt, mark)) {
                found = new HashMap<>(found);
                found.putIfAbsent(mark, span);
            }
        }
        ends.remove(span.start());
        continued.put(span.start(), before);
        long startSeq = span.startsBetweenTransactions() ? span.startSeq() : Long.MAX_VALUE;
        ends.merge(
                span.end(),
                new Chain(
                        before.firstIndex(),
                        Math.min(before.firstSeq(), startSeq),
                        startSeq < oldestSeq ? span.firstIndex() : before.neededIndex(),
                        span,
                        found),
                BinaryOperator.minBy(Comparator.comparingLong(Chain::firstSeq)));
    }

    /** Returns the backups that have a suitable format, newest first, whether or not a chain continues them. */
    List<Backup> seeds() {
        return seeds;
    }

    long excerptCount() {
        return excerpts;
    }

    /** Returns a message for each excerpt that had to be read and was damaged. */
    Map<StoredExcerpt, String> damaged() {
        return damaged;
    }

    /** Returns the chain that contains the tip and ends last. */
    Optional<Chain> main() {
        return newestFirst().filter(this::containsTip).findFirst();
    }

    boolean containsTip(Chain chain) {
        return tip.filter(chain.marks()::containsKey).isPresent();
    }

    /** Returns the main chain, and then the chains before its start. Omits the dead ends of former leaders. */
    List<Chain> chains() {
        long start = main().map(Chain::firstIndex).orElse(Long.MAX_VALUE);
        return Stream.concat(main().stream(), newestFirst().filter(chain -> chain.firstIndex() < start))
                .toList();
    }

    private Stream<Chain> newestFirst() {
        return ends.values().stream()
                .sorted(Comparator.comparingLong(chain -> -chain.last().lastIndex()));
    }

    /** Returns the starting points of a rebuild in the order of {@link #chains}, and then newest first. */
    Stream<Base> bases() {
        return chains().stream()
                .flatMap(chain -> seeds.stream()
                        .filter(seed -> chain.firstSeq() <= seed.lastSeq()
                                && chain.marks().containsKey(seed.mark()))
                        .map(seed -> new Base(seed, chain)));
    }

    /** Returns the first entry that any backup may need, or {@link Long#MAX_VALUE}. */
    long neededIndex() {
        return ends.values().stream()
                .filter(chain -> chain.last().lastSeq() >= oldestSeq)
                .mapToLong(Chain::neededIndex)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Lists the excerpts with which {@code chain} continues the transaction {@code seq}, oldest first. They include
     * that transaction if possible, because a replay may examine it.
     */
    List<StoredExcerpt> excerptsAfter(long seq, Chain chain) throws IOException {
        record Route(
                StoredExcerpt last, long firstSeq, @Nullable Route before) {}
        Map<LogMark, Route> routes = new HashMap<>();
        store.listExcerpts(generation, excerpt -> {
            Span span = excerpt.span();
            if (usable.test(excerpt) && !damaged.containsKey(excerpt)) {
                long startSeq = span.startsBetweenTransactions() ? span.startSeq() : Long.MAX_VALUE;
                routes.keySet()
                        .removeIf(end -> end.index() < span.start().index()
                                && !end.equals(chain.last().end()));
                Route before = startSeq < seq ? null : routes.get(span.start());
                Route route =
                        new Route(excerpt, before == null ? startSeq : Math.min(startSeq, before.firstSeq()), before);
                routes.merge(span.end(), route, BinaryOperator.minBy(Comparator.comparingLong(Route::firstSeq)));
            }
        });
        Deque<StoredExcerpt> found = new ArrayDeque<>();
        for (Route route = routes.get(chain.last().end());
                route != null && route.firstSeq() != Long.MAX_VALUE;
                route = route.before()) {
            found.addFirst(route.last());
        }
        if (found.isEmpty() || found.getFirst().span().startSeq() > Math.max(seq, chain.firstSeq())) {
            throw new IOException("the log in " + store.target().name() + " changed while it was listed");
        }
        return List.copyOf(found);
    }
}
