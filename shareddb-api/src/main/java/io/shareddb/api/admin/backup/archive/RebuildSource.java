package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.archive.ArchiveStore.DamagedObjectException;
import io.shareddb.api.admin.backup.archive.ArchiveStore.Head;
import io.shareddb.api.admin.backup.archive.ArchiveStore.Owner;
import io.shareddb.api.admin.backup.archive.RequestedState.AtBackup;
import io.shareddb.api.admin.backup.archive.RequestedState.AtSeq;
import io.shareddb.api.admin.backup.archive.RequestedState.AtTime;
import io.shareddb.api.admin.backup.archive.Survey.Base;
import io.shareddb.api.admin.backup.archive.Survey.Chain;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.ObjectStore;
import io.shareddb.api.admin.backup.store.TargetStore;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.engine.EngineKind;
import io.shareddb.log.history.LogExcerpt.Moment;
import io.shareddb.log.history.LogExcerpt.Span;
import io.shareddb.log.history.TimeSearch;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.position.LogMark;
import io.shareddb.log.position.PositionCodec;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backup target of a lost cluster, from which a new cluster chooses its first state. A state that cannot be reached
 * exactly is refused, and never replaced by an earlier one. Thread-safe; methods block.
 */
public final class RebuildSource {
    private static final Logger log = LoggerFactory.getLogger(RebuildSource.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
    private static final String AMBIGUOUS = "a clock was set back, so that time is ambiguous; use a sequence number";
    /** A wrong address looks like an outage, so the first accesses give up at last. A started rebuild never does. */
    private static final int FIRST_ATTEMPTS = 60;

    private final ArchiveStore store;
    private final TargetStore target;
    private final List<? extends PositionCodec> families;
    private final List<String> nodeOptions;
    private final Duration retryDelay;

    /** The objects that a rebuild could not use, each with the reason. The keys of {@code backups} are their IDs. */
    record Exclusions(Map<String, String> backups, Map<StoredExcerpt, String> excerpts) {
        static final Exclusions NONE = new Exclusions(Map.of(), Map.of());
    }

    /** An access to the source that can be repeated. */
    interface Transfer<T> {
        T run() throws IOException, InterruptedException;
    }

    /** The contents of one generation, and the problems that its listing has revealed. */
    record Contents(int generation, String cluster, Survey survey, Set<String> problems) {
        /** Returns the refusal of a state at or after {@code seq}, which names the last recoverable point. */
        RebuildException refuse(long seq, String reason) {
            return refuse(reason, lastPointBefore(seq));
        }

        RebuildException refuse(String reason, Optional<String> lastPoint) {
            return new RebuildException(
                    Stream.concat(Stream.of(reason), problems.stream()).collect(Collectors.joining("; ")) + ". "
                            + lastPoint.orElseGet(
                                    () -> "No earlier point of generation " + generation + " is recoverable."));
        }

        RebuildException unreachable(long seq) {
            return refuse(
                    seq,
                    "transaction " + seq + " cannot be reached, because "
                            + (lastPointBefore(seq).isPresent()
                                    ? "a part of the log before it is missing or damaged"
                                    : "no intact backup precedes it"));
        }

        Optional<String> lastPointBefore(long seq) {
            return lastPointBefore(seq, Instant.MAX);
        }

        Optional<String> lastPointBefore(long seq, Instant time) {
            Optional<Moment> end = survey.bases()
                    .map(base -> base.chain().last())
                    .filter(last -> last.lastSeq() < seq)
                    .map(last -> new Moment(last.lastSeq(), last.lastMillis()))
                    .max(Comparator.comparingLong(Moment::seq));
            return survey.seeds().stream()
                    .filter(seed -> seed.lastSeq() <= seq && !seed.time().isAfter(time))
                    .filter(seed -> seed.lastSeq() > end.map(Moment::seq).orElse(-1L))
                    .findFirst()
                    .map(seed -> describe(new Moment(seed.lastSeq(), seed.time().toEpochMilli()), seed.id()))
                    .or(() -> end.map(this::describe));
        }

        String describe(Moment moment) {
            return describe(moment, generation + ":" + moment.seq());
        }

        private static String describe(Moment moment, String at) {
            return "The last recoverable point is transaction " + moment.seq() + " of "
                    + Instant.ofEpochMilli(moment.millis())
                    + ". To give up the later commits, start with empty data directories and REBUILD_AT=" + at;
        }

        /** Returns the newest backup that leads to {@code point}, whose history must be the tip of the survey. */
        Backup backupFor(RebuildPoint point) {
            return survey.seeds().stream()
                    .filter(seed -> seed.lastSeq() == point.seq() && seed.mark().equals(point.history()))
                    .findFirst()
                    .or(() -> baseFor(point).map(Base::backup))
                    .orElseThrow(() -> unreachable(point.seq()));
        }

        Optional<Base> baseFor(RebuildPoint point) {
            return survey.bases()
                    .filter(base -> survey.containsTip(base.chain()) && base.reaches(point.seq()))
                    .findFirst();
        }

        RebuildPoint point(long seq, LogMark history) {
            return new RebuildPoint(cluster, generation, seq, history);
        }
    }

    /**
     * Creates a source without reading it.
     *
     * @param nodeOptions this node's {@linkplain io.shareddb.engine.spi.EngineProvider#requiredOptions options}
     */
    public RebuildSource(
            ObjectStore objects, BackupCodec codec, List<? extends PositionCodec> families, List<String> nodeOptions) {
        this(objects, codec, families, nodeOptions, RETRY_DELAY);
    }

    RebuildSource(
            ObjectStore objects,
            BackupCodec codec,
            List<? extends PositionCodec> families,
            List<String> nodeOptions,
            Duration retryDelay) {
        this.store = new ArchiveStore(objects, codec);
        this.target = store.target();
        this.families = families;
        this.nodeOptions = List.copyOf(nodeOptions);
        this.retryDelay = retryDelay;
    }

    Optional<String> findMissingOptions(Backup backup) {
        return backup.findMissingOptions(nodeOptions);
    }

    /** Returns the name of the engine family in the archived log. Waits and fails as {@link #resolve} does. */
    public String family(Consumer<String> status) {
        return start(() -> owners().values().iterator().next().family(), status);
    }

    /**
     * Finds the requested state, and checks that all its objects exist and that the key fits.
     *
     * @param engine this node's engine, or empty on a witness
     * @param status receives the reason before each retry
     * @throws RebuildException if the state cannot be reached, or if the target stays unreadable for minutes
     */
    public RebuildPoint resolve(RequestedState at, Optional<EngineKind> engine, Consumer<String> status) {
        return start(
                () -> {
                    RebuildPoint point = choose(at);
                    Backup base = examine(point.generation(), Optional.of(point.history()), Exclusions.NONE)
                            .backupFor(point);
                    String writer = Objects.requireNonNull(base.source()).engine();
                    if (engine.isPresent() && !base.runsOn(engine.get())) {
                        throw new RebuildException("the backups come from " + writer + ", but this node has "
                                + engine.get().describe() + ". Set ENGINE_BINARY to the same series");
                    }
                    Optional<String> mismatch = engine.flatMap(kind -> base.findVariantProblem(kind.variant()));
                    findMissingOptions(base)
                            .filter(missing -> engine.isPresent() && (base.holdsFiles() || mismatch.isPresent()))
                            .or(() -> mismatch)
                            .ifPresent(problem -> {
                                throw new RebuildException(problem);
                            });
                    log.info(
                            "the rebuild starts from {} and ends at transaction {}: generation={} cluster={}",
                            base.id(),
                            point.seq(),
                            point.generation(),
                            point.cluster());
                    return point;
                },
                status);
    }

    /**
     * Finds the live settings at the moment of {@code point}. Waits and fails as {@link #resolve} does.
     *
     * @param at the request that has led to {@code point}
     */
    public ArchivedSettings settings(RequestedState at, RebuildPoint point, Consumer<String> status) {
        return start(
                () -> {
                    Backup base = examine(point.generation(), Optional.of(point.history()), Exclusions.NONE)
                            .backupFor(point);
                    String id = at instanceof AtBackup requested ? requested.id() : base.id();
                    return ArchivedSettings.find(store, at, point, target.manifest(id));
                },
                status);
    }

    private <T> T start(Transfer<T> transfer, Consumer<String> status) {
        try {
            return retrying(
                    () -> {
                        try {
                            return transfer.run();
                        } catch (AccessDeniedException e) {
                            throw new RebuildException(e);
                        }
                    },
                    FIRST_ATTEMPTS,
                    status);
        } catch (IOException e) {
            throw new RebuildException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RebuildException("the rebuild was stopped");
        }
    }

    <T> T retrying(Transfer<T> transfer, long attempts, Consumer<String> status)
            throws IOException, InterruptedException {
        for (long attempt = 1; ; attempt++) {
            try {
                return transfer.run();
            } catch (IOException e) {
                if (e instanceof DamagedObjectException || attempt == attempts) {
                    throw e;
                }
                status.accept("the rebuild waits for its source: " + FailureText.of(e));
                TimeUnit.NANOSECONDS.sleep(retryDelay.toNanos());
            }
        }
    }

    private Map<Integer, Owner> owners() throws IOException {
        Map<Integer, Owner> owners = store.readableOwners();
        if (owners.isEmpty()) {
            throw new RebuildException(target.name() + " holds no archive");
        }
        return owners;
    }

    private RebuildPoint choose(RequestedState at) throws IOException {
        if (at instanceof AtSeq requested
                && requested.generation().isPresent()) { // Later generations may be unreadable.
            return atSeq(requested.seq(), examine(requested.generation().get(), Exclusions.NONE));
        }
        Map<Integer, Owner> owners = owners();
        if (at instanceof AtBackup requested) {
            Backup backup = target.list().stream()
                    .filter(listed -> listed.id().equals(requested.id()))
                    .findFirst()
                    .orElseThrow(
                            () -> new RebuildException(target.name() + " has no readable backup " + requested.id()));
            int generation = newest(owners, owner -> backup.belongsTo(owner.cluster()), requested.id());
            return new RebuildPoint(store.owner(generation).cluster(), generation, backup.lastSeq(), backup.mark());
        }
        if (at instanceof AtTime requested) {
            Instant time = requested.time();
            int generation =
                    newest(owners, owner -> !time.isBefore(Instant.ofEpochMilli(owner.sinceMillis())), time.toString());
            for (int older : owners.keySet()) {
                if (older < generation
                        && store.findHead(older).map(Head::completeMillis).orElse(0L) > time.toEpochMilli()) {
                    throw new RebuildException(AMBIGUOUS + " of generation " + older + " or " + generation);
                }
            }
            return atTime(time, examineWithBackup(generation, owners));
        }
        Contents newest = examineWithBackup(owners.keySet().iterator().next(), owners);
        return at instanceof AtSeq requested ? atSeq(requested.seq(), newest) : latest(newest);
    }

    private int newest(Map<Integer, Owner> owners, Predicate<Owner> matches, String requested) {
        long start =
                owners.values().stream().mapToLong(Owner::sinceMillis).min().orElseThrow();
        return owners.entrySet().stream()
                .filter(entry -> matches.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow(() -> new RebuildException(requested + " is not part of the archive in " + target.name()
                        + ", which starts at " + Instant.ofEpochMilli(start)));
    }

    Contents examine(int generation, Optional<LogMark> tip, Exclusions excluded) throws IOException {
        Owner owner = store.owner(generation);
        if (families.stream().noneMatch(family -> family.name().equals(owner.family()))) {
            throw new RebuildException(target.name() + " holds an archive of " + owner.family()
                    + ", which this node's ENGINE_FAMILY cannot run");
        }
        String cluster = owner.cluster();
        TargetStore.Inventory inventory = target.inventory();
        Set<String> problems = new LinkedHashSet<>(excluded.backups().values());
        problems.addAll(excluded.excerpts().values());
        problems.addAll(inventory.problems());
        List<String> keys = store.codec().keyIds(cluster);
        Predicate<String> known = key -> {
            if (!keys.contains(key)) {
                problems.add("some objects have another key, which BACKUP_KEY_PREVIOUS can supply");
            }
            return keys.contains(key);
        };
        List<Backup> backups = inventory.of(cluster).stream()
                .filter(backup -> !excluded.backups().containsKey(backup.id())
                        && known.test(Objects.requireNonNull(backup.source()).key()))
                .toList();
        Survey survey = new Survey(
                store,
                generation,
                tip,
                backups,
                excerpt -> !excluded.excerpts().containsKey(excerpt) && known.test(excerpt.key()));
        problems.addAll(survey.damaged().values());
        return new Contents(generation, cluster, survey, problems);
    }

    private Contents examine(int generation, Exclusions excluded) throws IOException {
        return examine(generation, store.findHead(generation).map(Head::mark), excluded);
    }

    /** Refuses a generation that has no backup yet, and names the end of the previous one. */
    private Contents examineWithBackup(int generation, Map<Integer, Owner> owners) throws IOException {
        Contents contents = examine(generation, Exclusions.NONE);
        long since = store.owner(generation).sinceMillis();
        if (contents.survey().bases().findAny().isPresent()
                || contents.survey().seeds().stream()
                        .anyMatch(seed -> seed.time().toEpochMilli() >= since)) {
            return contents;
        }
        Optional<String> last = Optional.empty();
        for (int older : owners.keySet()) {
            if (older < generation && last.isEmpty()) {
                last = examine(older, Exclusions.NONE).lastPointBefore(Long.MAX_VALUE);
            }
        }
        throw contents.refuse(
                "generation " + generation + " in " + target.name() + " has no usable backup",
                last.or(() -> contents.lastPointBefore(Long.MAX_VALUE)));
    }

    private static RebuildPoint atSeq(long seq, Contents contents) {
        return contents.survey()
                .bases()
                .filter(base -> base.reaches(seq))
                .findFirst()
                .map(base -> contents.point(seq, base.chain().last().end()))
                .orElseThrow(() -> contents.unreachable(seq));
    }

    private RebuildPoint latest(Contents contents) throws IOException {
        Head head = requireHead(contents);
        Span end = contents.survey().main().map(Chain::last).orElse(head.last().span());

        return contents.survey().seeds().stream()
                .filter(seed -> seed.lastSeq() >= end.lastSeq()
                        && seed.mark().index() > end.lastIndex()
                        && !head.abandoned().contains(seed.id()))
                .findFirst()
                .map(seed -> contents.point(seed.lastSeq(), seed.mark()))
                .orElseGet(() -> contents.point(end.lastSeq(), end.end()));
    }

    private Head requireHead(Contents contents) throws IOException {
        try {
            return store.head(contents.generation());
        } catch (DamagedObjectException e) {
            throw contents.refuse(Long.MAX_VALUE, "the end of the archive is unknown, because " + e.getMessage());
        }
    }

    private RebuildPoint atTime(Instant time, Contents contents) throws IOException {
        long millis = time.toEpochMilli();
        long firstLaterSeq = Long.MAX_VALUE;
        for (Chain chain : contents.survey().chains()) {
            long seq = lookUp(millis, chain, contents);
            if (seq < 0) {
                firstLaterSeq = Math.min(firstLaterSeq, chain.firstSeq());
            } else if (seq < chain.last().lastSeq()) {
                return contents.point(seq, chain.last().end());
            } else if (contents.survey().containsTip(chain)) {
                Head head = requireHead(contents);
                if (millis <= head.completeMillis()
                        && head.last().span().lastSeq() <= chain.last().lastSeq()) {
                    return contents.point(chain.last().lastSeq(), chain.last().end());
                }
            }
        }
        throw contents.refuse(
                (firstLaterSeq == Long.MAX_VALUE ? "the archive ends before " : "the archive lacks the log of ") + time,
                contents.lastPointBefore(firstLaterSeq, time));
    }

    /** Returns the chain's last transaction at {@code millis}, or -1 if the chain starts later. */
    private long lookUp(long millis, Chain chain, Contents contents) throws IOException {
        TimeSearch search = new TimeSearch(millis);
        List<Moment> beforeGaps = new ArrayList<>();
        List<StoredExcerpt> excerpts = chain.firstSeq() == Long.MAX_VALUE
                ? List.of()
                : contents.survey().excerptsAfter(0, chain);
        for (StoredExcerpt excerpt : excerpts) {
            Span span = excerpt.span();
            try {
                if (search.mustRead(span.lastMillis(), span.setbackSeq())) {
                    beforeGaps.addAll(store.read(contents.generation(), excerpt).addTo(search, families));
                }
            } catch (DamagedObjectException e) {
                throw examine(
                                contents.generation(),
                                new Exclusions(Map.of(), Map.of(excerpt, String.valueOf(e.getMessage()))))
                        .refuse(span.lastSeq(), "the archive lacks the log of " + Instant.ofEpochMilli(millis));
            }
            search.add(span.lastSeq(), span.lastMillis());
        }
        NavigableSet<Long> states = search.finish(store.findHead(contents.generation())
                .filter(head -> head.last().span().lastSeq() >= chain.last().lastSeq())
                .map(Head::writtenMillis)
                .orElse(Long.MAX_VALUE));
        for (Chain other : contents.survey().chains()) { // The log before a gap may cover the same time.
            if (other.last().lastSeq() < states.first() && other.last().lastMillis() > millis) {
                states.add(other.last().lastSeq());
            }
        }
        if (states.size() > 1) {
            throw new RebuildException(AMBIGUOUS + " of " + states.tailSet(0L) + ", as in REBUILD_AT="
                    + contents.generation() + ":" + states.last());
        }
        for (Moment moment : beforeGaps) {
            if (states.contains(moment.seq())) {
                throw contents.refuse(
                        "the engine's own log had a gap at " + Instant.ofEpochMilli(millis),
                        Optional.of(contents.describe(moment)));
            }
        }
        return states.first();
    }

    ArchiveStore store() {
        return store;
    }

    List<? extends PositionCodec> families() {
        return families;
    }
}
