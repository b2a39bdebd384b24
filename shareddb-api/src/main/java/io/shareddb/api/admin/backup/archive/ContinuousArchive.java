package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.archive.ArchiveStore.Head;
import io.shareddb.api.admin.backup.archive.ArchiveStore.Owner;
import io.shareddb.api.admin.backup.archive.Archiver.Confirmed;
import io.shareddb.api.admin.backup.archive.Survey.Base;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.ObjectStore;
import io.shareddb.api.admin.backup.store.TargetStore;
import io.shareddb.api.admin.backup.store.TargetStore.Inventory;
import io.shareddb.api.admin.monitor.ArchiveStatus;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.log.io.ClockWatch;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/**
 * Keeps the backup target able to rebuild the cluster. On the leader, it archives the log, starts a backup whenever
 * none leads to the present, and deletes the log that no backup needs. One thread calls {@link #maintain}, and one
 * calls {@link #prune}; the other methods are thread-safe.
 */
public final class ContinuousArchive implements AutoCloseable {
    private static final Duration MIN_INVENTORY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration MAX_INVENTORY_INTERVAL = Duration.ofMinutes(1);
    /** The age at which a confirmation no longer supports a claim, in addition to the archive delay. */
    private static final Duration MAX_AGE = Duration.ofMinutes(2);

    /** The time for which a slow node can still rebuild from a former cluster, and a wrong rebuild can be repeated. */
    private static final Duration SUCCESSION_GRACE = Duration.ofDays(1);

    private static final Duration MIN_RETRY_DELAY = Duration.ofSeconds(10);
    private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(30);

    private final ArchiveStore store;
    private final TargetStore target;
    private final ArchiveHost host;
    private final Duration delay;
    private final Archiver archiver;
    private final LogUpkeep upkeep;
    private final ClockWatch clock;
    private volatile Examination examination;
    private BackupNeed need; // Confined to the maintaining thread.
    private Optional<Inventory> pruned = Optional.empty(); // Confined to the pruning thread.

    /** The outcome of the last examination of the target. */
    private sealed interface Examination {
        /** Returns the {@link ArchiveHost#nanoTime} of this outcome. */
        long nanos();
    }

    private record Pending(long nanos) implements Examination {}

    private record Unreadable(String problem, long nanos) implements Examination {}

    private record Examined(Coverage coverage, long nanos) implements Examination {}

    /** The time since which the target has needed a backup, and the next attempt to create one. */
    private record BackupNeed(long sinceMillis, long nextNanos, Duration retryDelay) {}

    /**
     * The evidence that retention needs before it deletes a backup in the target.
     *
     * @param base the newest backup from which the target can rebuild the present
     * @param clusters this cluster, and after a day also those that had the target before it
     */
    public record Protection(Backup base, Set<String> clusters) {
        /** Returns whether the target can spare {@code backup}, given a fresh listing of its backups. */
        public boolean canSpare(Backup backup, List<Backup> listed) {
            return !backup.id().equals(base.id())
                    && clusters.stream().anyMatch(backup::belongsTo)
                    && listed.stream().anyMatch(other -> other.id().equals(base.id()) && other.canSeedRebuild());
        }
    }

    /** Creates an archive that has not started. A commit will reach {@code objects} within {@code delay}. */
    public ContinuousArchive(ObjectStore objects, BackupCodec codec, Duration delay, ArchiveHost host) {
        this(objects, codec, delay, host, Executors.newSingleThreadExecutor(DaemonThreads.factory("archive-barrier")));
    }

    ContinuousArchive(
            ObjectStore objects, BackupCodec codec, Duration delay, ArchiveHost host, ExecutorService barriers) {
        this.store = new ArchiveStore(objects, codec);
        ArchiveGate gate = new ArchiveGate(store, host, delay);
        this.target = new TargetStore(objects, codec, gate::await);
        this.host = host;
        this.clock = new ClockWatch(host::millis, host::nanoTime);
        this.delay = delay;
        this.archiver = new Archiver(store, gate, host, delay, barriers);
        this.upkeep = new LogUpkeep(store, gate, host);
        this.examination = new Pending(host.nanoTime());
        this.need = new BackupNeed(host.millis(), host.nanoTime(), MIN_RETRY_DELAY);
    }

    public void start() {
        archiver.start();
    }

    /** Returns the store for backups, whose changes pass the same gate as those of the log. */
    public TargetStore target() {
        return target;
    }

    Archiver archiver() {
        return archiver;
    }

    /** Examines the target and starts a backup, if either is due. Call this method about once per second. Blocks. */
    public void maintain() throws IOException {
        if (!(archiver.state() instanceof Confirmed archived)) {
            examination = new Pending(host.nanoTime());
            need = host.isLeader() ? need : new BackupNeed(host.millis(), host.nanoTime(), MIN_RETRY_DELAY);
            return;
        }
        Optional<Coverage> known = coverage(archived)
                .filter(found -> found.awaitedIndex() > archived.head().mark().index()
                        && host.nanoTime() - found.expiryNanos() < 0);
        Duration interval = known.flatMap(Coverage::oldest).isPresent()
                ? Collections.min(List.of(delay, MAX_INVENTORY_INTERVAL))
                : MIN_INVENTORY_INTERVAL;
        if (known.isPresent() && host.nanoTime() - examination.nanos() < interval.toNanos()) {
            return;
        }
        boolean backupRunning = host.isBackupRunning(); // A backup that has ended by now is in the inventory.
        Coverage found;
        try {
            Inventory inventory = target.inventory();
            found = known.isPresent() && known.get().inventory().equals(inventory)
                    ? known.get()
                    : Coverage.examine(store, host, archived, inventory);
            examination = new Examined(found, host.nanoTime());
        } catch (IOException | RuntimeException e) {
            examination = new Unreadable("cannot examine " + target.name() + ": " + FailureText.of(e), host.nanoTime());
            throw e;
        }
        if (found.oldest().isPresent()) {
            need = new BackupNeed(host.millis(), host.nanoTime(), MIN_RETRY_DELAY);
        } else if (found.awaitedIndex() != Long.MAX_VALUE) {
            archiver.expedite();
        } else if (!backupRunning && host.nanoTime() - need.nextNanos() >= 0) {
            startBackup();
        }
    }

    private void startBackup() {
        BackupNeed before = need;
        need = new BackupNeed(
                before.sinceMillis(),
                host.nanoTime() + before.retryDelay().toNanos(),
                Collections.min(List.of(before.retryDelay().multipliedBy(2), MAX_RETRY_DELAY)));
        if (host.startBaseBackup(Instant.ofEpochMilli(before.sinceMillis()))) {
            archiver.expedite(); // The last excerpt of an idle cluster may be damaged, or have the previous key.
        } else {
            need = before;
        }
    }

    private Optional<Coverage> coverage(Confirmed archived) {
        return examination instanceof Examined examined
                        && isRecent(examined.nanos())
                        && isRecent(archived.nanos())
                        && examined.coverage().appliesTo(archived, host)
                ? Optional.of(examined.coverage())
                : Optional.empty();
    }

    private boolean isRecent(long nanos) {
        return host.nanoTime() - nanos < MAX_AGE.plus(delay).toNanos();
    }

    private Optional<Coverage> coverageOfPresent() {
        return archiver.state() instanceof Confirmed archived
                ? coverage(archived).filter(found -> found.oldest().isPresent())
                : Optional.empty();
    }

    /** Returns empty unless this node leads and has confirmed that the target can rebuild the present. */
    public Optional<Protection> protection() {
        return coverageOfPresent()
                .map(found -> new Protection(
                        found.bases().get(0).backup(),
                        expiringClusters(List.copyOf(found.owners().values()))));
    }

    /**
     * Returns the newest backup from which the target can rebuild the present, unless one of those has passed a
     * verification. Returns empty on a follower. Does not block.
     */
    public Optional<Backup> unverifiedBase() {
        return coverageOfPresent()
                .map(Coverage::bases)
                .filter(bases -> bases.stream()
                        .allMatch(base -> base.backup().verification().undecided()))
                .map(bases -> bases.get(0).backup());
    }

    private Set<String> expiringClusters(List<Owner> newestFirst) {
        long now = clock.settledMillis(SUCCESSION_GRACE);
        boolean settled =
                newestFirst.stream().allMatch(owner -> now - owner.sinceMillis() > SUCCESSION_GRACE.toMillis());
        return newestFirst.stream()
                .limit(settled ? Long.MAX_VALUE : 1)
                .map(Owner::cluster)
                .collect(Collectors.toSet());
    }

    /** Deletes the log that no backup needs, if the backups have changed. May block for minutes. */
    public void prune() throws IOException {
        // A backup that is unfinished, or whose manifest is damaged, may need older excerpts.
        Optional<Coverage> due = coverageOfPresent()
                .filter(found -> !pruned.equals(Optional.of(found.inventory()))
                        && found.inventory().problems().isEmpty()
                        && !host.isBackupRunning());
        if (due.isPresent() && upkeep.prune(due.get())) {
            pruned = due.map(Coverage::inventory);
        }
    }

    /**
     * Reads the log that a rebuild from {@code backup} needs, and returns the reason why it is unusable, if any. The
     * status no longer counts on an excerpt that this method has found damaged. May block for minutes.
     */
    public Optional<String> verifyLogAfter(Backup backup, TaskContext task) throws IOException, InterruptedException {
        return backup.canSeedRebuild() ? upkeep.verifyAfter(backup, task) : Optional.empty();
    }

    /** Returns the state of the archive, or empty unless this node leads and has examined it. Does not block. */
    public Optional<ArchiveStatus> status() {
        Archiver.State state = archiver.state();
        if (state instanceof Archiver.Following) {
            return Optional.empty();
        }
        if (state instanceof Archiver.Failed failed) {
            return Optional.of(withoutRange(0, failed.problem()));
        }
        Optional<String> late = Optional.of("the archive is more than " + delay.toSeconds() + " s behind")
                .filter(text -> archiver.isLate());
        Optional<ArchiveStatus> known = state instanceof Confirmed archived
                ? coverage(archived).flatMap(found -> describe(archived.head(), found, late))
                : Optional.empty();
        Optional<String> problem = examination instanceof Unreadable unreadable
                ? Optional.of(unreadable.problem())
                : isRecent(examination.nanos())
                        ? late
                        : Optional.of("the listing of " + target.name() + " does not end");
        return known.or(() -> problem.map(text -> withoutRange(0, text)));
    }

    private Optional<ArchiveStatus> describe(Head head, Coverage found, Optional<String> late) {
        Optional<Base> oldest = found.oldest();
        if (oldest.isEmpty()) {
            return Optional.of(withoutRange(
                    found.gaps(),
                    found.gaps() > 0
                            ? "the archive has a gap, so the present cannot be rebuilt until the next backup"
                            : "the cluster cannot be rebuilt"
                                    + (store.codec().suffix().isEmpty() ? "" : " with BACKUP_KEY alone")
                                    + " until its first backup is in " + target.name()
                                    + describeFailedBackup(head, found)));
        }
        Backup backup = oldest.get().backup();
        long from = Math.max(
                Math.min(backup.time().toEpochMilli(), head.completeMillis()),
                Math.max(oldest.get().millis(), head.owner().sinceMillis()));
        long toSeq = head.last().span().lastSeq();
        if (from > head.completeMillis() || backup.lastSeq() > toSeq) {
            // The next head completes the first moment, unless a clock was ahead.
            return Optional.of(withoutRange(found.gaps(), "the archive starts in the future; check the clocks"))
                    .filter(status -> from > host.millis() + delay.toMillis());
        }
        return Optional.of(new ArchiveStatus(
                target.name(),
                Instant.ofEpochMilli(from).toString(),
                backup.seq(),
                Instant.ofEpochMilli(head.completeMillis()).toString(),
                String.valueOf(toSeq),
                found.gaps(),
                late.or(() -> found.inventory().problems().stream()
                                .findFirst()
                                .map(damage -> damage + ", so no old log is deleted; verify or remove that backup"))
                        .orElse("")));
    }

    private static String describeFailedBackup(Head head, Coverage found) {
        return found.inventory().of(head.owner().cluster()).stream()
                .max(Comparator.comparing(Backup::time))
                .filter(newest -> newest.verification().failed())
                .map(newest -> "; " + newest.id() + " failed its verification")
                .orElse("");
    }

    private ArchiveStatus withoutRange(int gaps, String problem) {
        return new ArchiveStatus(target.name(), null, null, null, null, gaps, problem);
    }

    /** Archives the rest of the log, and stops. Call this method before the log closes. Idempotent. */
    @Override
    public void close() {
        archiver.close();
    }
}
