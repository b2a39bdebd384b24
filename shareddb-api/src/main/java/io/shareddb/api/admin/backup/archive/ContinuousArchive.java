package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.archive.ArchiveStore.Head;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.TargetStore;
import io.shareddb.api.admin.monitor.ArchiveStatus;
import io.shareddb.log.archive.LogArchive;
import io.shareddb.log.archive.LogExcerpt;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the backup target able to rebuild the cluster. On the leader, it archives the log, starts a backup whenever
 * none leads to the present, and deletes the log before the oldest backup. One thread calls {@link #maintain}; the
 * other methods are thread-safe.
 */
public final class ContinuousArchive implements AutoCloseable {
    private static final Duration SURVEY_INTERVAL = Duration.ofHours(1);
    private static final Duration INVENTORY_INTERVAL = Duration.ofMinutes(1);
    private static final Duration UNPROTECTED_INVENTORY_INTERVAL = Duration.ofSeconds(2);
    private static final Duration MIN_RETRY_DELAY = Duration.ofSeconds(10);
    private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(30);

    private final TargetStore target;
    private final ArchiveStore store;
    private final ArchiveHost host;
    private final Duration delay;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final Archiver archiver;
    private volatile @Nullable Findings findings;
    private volatile List<String> damagedBackups = List.of();

    private volatile String surveyProblem = "";
    private long inventoryNanos; // This field and those below belong to the maintaining thread.
    private boolean backupRunning;
    private long nextBackupNanos;
    private Duration retryDelay = MIN_RETRY_DELAY;
    private Instant lastProtected;

    /**
     * The result of a survey.
     *
     * @param starts the value of {@link Archiver.Status#starts} before the survey
     * @param oldest the oldest backup from which the log leads to the present
     * @param gaps the number of gaps after the oldest backup in the target
     */
    private record Findings(int starts, long nanos, Set<Backup> backups, Optional<Backup> oldest, int gaps) {}

    /** Starts to archive. A commit reaches {@code target} within {@code delay}. */
    public ContinuousArchive(TargetStore target, BackupCodec codec, Duration delay, ArchiveHost host) {
        this(
                new ArchiveStore(target, codec),
                host,
                delay,
                InstantSource.system(),
                System::nanoTime,
                Executors.newSingleThreadExecutor(DaemonThreads.factory("archive-barrier")));
        archiver.start();
    }

    /** Creates an archive whose {@link #archiver} has not been started. */
    ContinuousArchive(
            ArchiveStore store,
            ArchiveHost host,
            Duration delay,
            InstantSource clock,
            LongSupplier nanoTime,
            ExecutorService barriers) {
        this.target = store.target();
        this.store = store;
        this.host = host;
        this.delay = delay;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.archiver = new Archiver(store, host, delay, clock, nanoTime, barriers);
        this.inventoryNanos = nanoTime.getAsLong();
        this.nextBackupNanos = inventoryNanos;
        this.lastProtected = clock.instant();
    }

    Archiver archiver() {
        return archiver;
    }

    /** Does the work that is due. Call this method about once per second. May block for minutes. */
    public void maintain() throws IOException {
        Archiver.Status status = archiver.status();
        Head head = status.head();
        if (head == null) {
            findings = null;
            surveyProblem = "";
        }
        if (head == null || !status.problem().isEmpty()) {
            return;
        }
        boolean backupEnded = backupRunning;
        backupRunning = host.isBackupRunning();
        backupEnded &= !backupRunning;
        Findings current = findings;
        boolean outdated = current == null
                || !surveyProblem.isEmpty()
                || backupEnded
                || current.starts() != status.starts()
                || nanoTime.getAsLong() - current.nanos() > SURVEY_INTERVAL.toNanos()
                || current.oldest().filter(oldest -> !leadsToPresent(oldest)).isPresent();
        Duration interval =
                current != null && current.oldest().isPresent() ? INVENTORY_INTERVAL : UNPROTECTED_INVENTORY_INTERVAL;
        if (outdated || nanoTime.getAsLong() - inventoryNanos > interval.toNanos()) {
            inventoryNanos = nanoTime.getAsLong();
            try {
                survey(status, head, outdated ? null : current);
                surveyProblem = "";
            } catch (IOException | RuntimeException e) {
                surveyProblem = "cannot examine " + target.name() + ": " + FailureText.of(e);
                throw e;
            }
        }
    }

    /** Lists the backups, and the log too unless the backups are those of {@code known}. */
    private void survey(Archiver.Status status, Head head, @Nullable Findings known) throws IOException {
        TargetStore.Inventory inventory = target.inventory();
        damagedBackups = inventory.problems();
        String cluster = host.membership().clusterId();
        List<Backup> backups = inventory.complete().stream()
                .filter(backup -> backup.belongsTo(cluster))
                .toList();
        if (known != null && known.backups().equals(Set.copyOf(backups))) {
            startBackupIfNeeded(known);
            return;
        }
        Survey survey = Survey.of(store, status.generation(), backups, span -> true);
        Optional<Backup> oldest = survey.bases().stream()
                .filter(base -> survey.chainOf(base)
                        .filter(chain -> chain.last().lastIndex() >= head.lastIndex())
                        .isPresent())
                .map(Survey.Base::backup)
                .filter(this::leadsToPresent)
                .reduce((newer, older) -> older);
        long neededIndex = survey.bases().stream()
                .flatMap(base -> base.start().stream())
                .mapToLong(LogExcerpt.Span::firstIndex)
                .min()
                .orElse(0);
        long chains = survey.chains().stream()
                .filter(chain -> chain.last().lastIndex() >= neededIndex)
                .count();
        Findings found = new Findings(
                status.starts(), nanoTime.getAsLong(), Set.copyOf(backups), oldest, (int) Math.max(0, chains - 1));
        findings = found;
        startBackupIfNeeded(found);
        // A backup that is unfinished, or whose manifest is damaged, may need older excerpts.
        if (!backupRunning && inventory.problems().isEmpty() && neededIndex > 0) {
            store.listExcerpts(status.generation(), span -> {
                if (span.lastIndex() < neededIndex && host.isLeader()) {
                    store.delete(status.generation(), span);
                }
            });
        }
    }

    /** Returns false if the family's own history has a gap after {@code backup}, as MongoDB's can. */
    private boolean leadsToPresent(Backup backup) {
        LogArchive history = host.archive();
        return history.parsePosition(Objects.requireNonNull(backup.source()).position())
                .filter(position -> position.leadsTo(history.committed().position()))
                .isPresent();
    }

    private void startBackupIfNeeded(Findings current) {
        if (current.oldest().isPresent()) {
            retryDelay = MIN_RETRY_DELAY;
            lastProtected = clock.instant();
        } else if (!backupRunning && nanoTime.getAsLong() - nextBackupNanos >= 0) {
            nextBackupNanos = nanoTime.getAsLong() + retryDelay.toNanos();
            if (host.startBaseBackup(lastProtected)) {
                retryDelay = Collections.min(List.of(retryDelay.multipliedBy(2), MAX_RETRY_DELAY));
            } else {
                nextBackupNanos = nanoTime.getAsLong();
            }
        }
    }

    /** Returns the state of the archive, or empty unless this node leads and has examined it. Does not block. */
    public Optional<ArchiveStatus> status() {
        Archiver.Status status = archiver.status();
        Head head = status.head();
        Findings current = findings;
        String problem = status.problem().isEmpty() ? surveyProblem : status.problem();
        // A resumed archive may have a gap that earlier findings do not know.
        if (head == null || current == null || current.starts() != status.starts()) {
            return Optional.of(new ArchiveStatus(target.name(), null, null, null, null, 0, problem))
                    .filter(unknown -> !problem.isEmpty());
        }
        Optional<Backup> oldest = current.oldest();
        Instant complete = Instant.ofEpochMilli(head.completeMillis());
        return Optional.of(new ArchiveStatus(
                target.name(),
                oldest.map(Backup::at).orElse(null),
                oldest.map(Backup::seq).orElse(null),
                oldest.map(backup -> Collections.max(List.of(backup.time(), complete))
                                .toString())
                        .orElse(null),
                oldest.map(backup -> String.valueOf(Math.max(backup.lastSeq(), head.lastSeq())))
                        .orElse(null),
                current.gaps(),
                problem.isEmpty() ? describeProblem(current, complete) : problem));
    }

    private String describeProblem(Findings current, Instant complete) {
        if (current.oldest().isEmpty()) {
            return current.gaps() > 0
                    ? "the archive has a gap, so the present cannot be rebuilt until the next backup is complete"
                    : "the cluster cannot be rebuilt until its first backup is in " + target.name();
        }
        // The head of an idle cluster is written once per delay.
        Duration tolerance = delay.multipliedBy(2).plusSeconds(5);
        return complete.plus(tolerance).isBefore(clock.instant())
                ? "the archive is more than " + tolerance.toSeconds() + " s behind"
                : damagedBackups.stream()
                        .findFirst()
                        .map(damage -> damage + ", so no old log is deleted")
                        .orElse("");
    }

    /** Archives the rest of the log, and stops. Call this method before the log closes. Idempotent. */
    @Override
    public void close() {
        archiver.close();
    }
}
