package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.archive.ArchiveStore.DamagedObjectException;
import io.shareddb.api.admin.backup.archive.ArchiveStore.Head;
import io.shareddb.api.admin.backup.archive.ArchiveStore.Owner;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.ObjectStore;
import io.shareddb.api.admin.backup.store.TargetStore;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.engine.EngineKind;
import io.shareddb.log.archive.LogExcerpt;
import io.shareddb.log.archive.LogExcerpt.Moment;
import io.shareddb.log.archive.LogExcerpt.Span;
import io.shareddb.log.position.PositionCodec;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backup target of a lost cluster, from which a new cluster chooses its first state. A state that cannot be reached
 * exactly is refused, and never replaced by an earlier one. Thread-safe; methods block.
 */
public final class RebuildSource {
    /** The syntax of a requested state: {@code latest}, a time, {@code [generation:]seq} or the ID of a backup. */
    public static final Pattern POINT = Pattern.compile(
            "latest|\\d{4}-\\d\\d-\\d\\dT[\\d:.]+(Z|[+-][\\d:]+)|(\\d{1,6}:)?\\d{1,18}|b-\\d{8}-\\d{6}-[0-9a-f]{4}");

    private static final Logger log = LoggerFactory.getLogger(RebuildSource.class);

    private final TargetStore target;
    private final ArchiveStore store;
    private final List<? extends PositionCodec> families;

    /** The contents of one generation, and the problems that its listing has revealed. */
    record Contents(int generation, String cluster, Survey survey, List<String> problems) {
        /** Returns the refusal of a state at or after {@code seq}, which names the last recoverable point. */
        RebuildException refuse(long seq, String reason) {
            return refuse(reason, survey.lastReachBefore(seq));
        }

        RebuildException refuse(String reason, Optional<Moment> last) {
            return new RebuildException(Stream.concat(Stream.of(reason), problems.stream())
                            .collect(Collectors.joining("; "))
                    + ". "
                    + last.map(moment -> describe(generation, moment))
                            .orElseGet(() -> "No earlier point of generation " + generation + " is recoverable."));
        }
    }

    public RebuildSource(ObjectStore objects, BackupCodec codec, List<? extends PositionCodec> families) {
        this.target = new TargetStore(objects, codec);
        this.store = new ArchiveStore(target, codec);
        this.families = families;
    }

    private static String describe(int generation, Moment moment) {
        return "The last recoverable point is transaction " + moment.seq() + " of "
                + Instant.ofEpochMilli(moment.millis())
                + ". To give up the later commits, start with empty data directories and REBUILD_AT=" + generation + ":"
                + moment.seq();
    }

    /**
     * Finds the requested state, and checks that all its objects exist and that the key fits.
     *
     * @param at a text that matches {@link #POINT}
     * @param engine this node's engine, or empty on a witness
     * @throws RebuildException if the state cannot be reached, or if the target cannot be read
     */
    public RebuildPoint resolve(String at, Optional<EngineKind> engine) {
        try {
            List<Integer> generations = store.generations();
            if (generations.isEmpty()) {
                throw new RebuildException(target.name() + " holds no archive");
            }
            Contents contents = examine(chooseGeneration(at, generations), Set.of(), List.of());
            requireBase(contents, generations, engine);
            long seq = chooseSeq(at, contents);
            Backup base = requireBaseFor(contents, seq).backup();
            log.info(
                    "the rebuild starts from {} and ends at transaction {}: generation={} cluster={}",
                    base.id(),
                    seq,
                    contents.generation(),
                    contents.cluster());
            return new RebuildPoint(contents.cluster(), contents.generation(), seq);
        } catch (IOException | DateTimeParseException e) {
            throw new RebuildException(e);
        }
    }

    private int chooseGeneration(String at, List<Integer> generations) throws IOException {
        if (at.matches("\\d+:\\d+")) {
            return Integer.parseInt(at.substring(0, at.indexOf(':')));
        }
        Backup backup = Backup.isId(at) ? target.manifest(at) : null;
        for (int generation : generations) {
            if (backup != null
                    ? backup.belongsTo(store.owner(generation).cluster())
                    : !isTime(at) || store.owner(generation).sinceMillis() <= millisOf(at)) {
                return generation;
            }
        }
        throw new RebuildException(at + " is not part of the archive in " + target.name() + ", which starts at "
                + Instant.ofEpochMilli(
                        store.owner(generations.get(generations.size() - 1)).sinceMillis()));
    }

    private static boolean isTime(String at) {
        return at.contains("T");
    }

    private static long millisOf(String time) {
        return OffsetDateTime.parse(time).toInstant().toEpochMilli();
    }

    /**
     * Lists a generation.
     *
     * @param damaged the excerpts and the IDs of the backups that must not be used
     */
    Contents examine(int generation, Set<Object> damaged, List<String> knownProblems) throws IOException {
        Owner owner = store.owner(generation);
        TargetStore.Inventory inventory = target.inventory();
        List<Backup> backups = inventory.complete().stream()
                .filter(backup -> backup.belongsTo(owner.cluster()) && !damaged.contains(backup.id()))
                .toList();
        Survey survey = Survey.of(store, generation, backups, span -> !damaged.contains(span));
        return new Contents(
                generation,
                owner.cluster(),
                survey,
                Stream.concat(knownProblems.stream(), inventory.problems().stream())
                        .toList());
    }

    /** Refuses a generation without a backup, and one of another engine. */
    private void requireBase(Contents contents, List<Integer> generations, Optional<EngineKind> engine)
            throws IOException {
        if (contents.survey().bases().isEmpty()) {
            String reason = "generation " + contents.generation() + " in " + target.name() + " has no usable backup";
            for (int older : generations) {
                Optional<Moment> last = older < contents.generation()
                        ? examine(older, Set.of(), List.of()).survey().lastReachBefore(Long.MAX_VALUE)
                        : Optional.empty();
                if (last.isPresent()) {
                    throw new Contents(older, "", contents.survey(), contents.problems()).refuse(reason, last);
                }
            }
            throw contents.refuse(reason, Optional.empty());
        }
        String writer = Objects.requireNonNull(
                        contents.survey().bases().get(0).backup().source())
                .engine();
        if (engine.isPresent() && !(writer + ".").startsWith(engine.get().series() + ".")) {
            throw new RebuildException("the backups come from " + writer + ", but this node has "
                    + engine.get().describe() + ". Set ENGINE_FAMILY and ENGINE_BINARY to the same series");
        }
    }

    private long chooseSeq(String at, Contents contents) throws IOException {
        if (Backup.isId(at)) {
            return target.manifest(at).lastSeq();
        }
        if (at.matches("[\\d:]+")) {
            return Long.parseLong(at.substring(at.indexOf(':') + 1));
        }
        if (isTime(at)) {
            OptionalLong seq = seqAt(millisOf(at), contents);
            if (seq.isPresent()) {
                return seq.getAsLong();
            }
        }
        Head head;
        try {
            head = store.head(contents.generation());
        } catch (DamagedObjectException e) {
            throw contents.refuse(Long.MAX_VALUE, "the end of the archive is unknown, because " + e.getMessage());
        }
        long listedSeq = contents.survey().chains().stream()
                .mapToLong(chain -> chain.last().lastSeq())
                .max()
                .orElse(0);
        if (!isTime(at)) {
            return Math.max(head.lastSeq(), contents.survey().lastSeq());
        }
        if (millisOf(at) > head.completeMillis() || head.lastSeq() > listedSeq) {
            throw contents.refuse(Long.MAX_VALUE, "the archive ends before " + at);
        }
        return listedSeq;
    }

    /** Returns the last transaction at a time, or empty if no excerpt has a later transaction. */
    private OptionalLong seqAt(long millis, Contents contents) throws IOException {
        List<Span> later = new ArrayList<>();
        store.listExcerpts(contents.generation(), span -> {
            if (later.isEmpty() && span.lastMillis() > millis) {
                later.add(span);
            }
        });
        if (later.isEmpty()) {
            return OptionalLong.empty();
        }
        Span span = later.get(0);
        LogExcerpt.Lookup found;
        try {
            found = store.decode(
                            contents.generation(), contents.cluster(), span, store.fetch(contents.generation(), span))
                    .lookUp(millis, families);
        } catch (DamagedObjectException e) {
            throw examine(contents.generation(), Set.of(span), List.of())
                    .refuse(span.lastSeq(), String.valueOf(e.getMessage()));
        }
        Moment moment = found.moment();
        if (found.beforeGap()) {
            throw contents.refuse(
                    "the engine's own log had a gap at " + Instant.ofEpochMilli(millis), Optional.of(moment));
        }
        if (moment.millis() > millis) {
            throw contents.refuse(moment.seq(), "the archive lacks the log of " + Instant.ofEpochMilli(millis));
        }
        return OptionalLong.of(moment.seq());
    }

    static Survey.Base requireBaseFor(Contents contents, long seq) {
        return contents.survey()
                .baseFor(seq)
                .orElseThrow(() -> contents.refuse(
                        seq,
                        "transaction " + seq + " cannot be reached, because "
                                + (contents.survey().lastReachBefore(seq).isPresent()
                                        ? "a part of the log before it is missing or damaged"
                                        : "no intact backup precedes it")));
    }

    ArchiveStore store() {
        return store;
    }

    List<? extends PositionCodec> families() {
        return families;
    }
}
