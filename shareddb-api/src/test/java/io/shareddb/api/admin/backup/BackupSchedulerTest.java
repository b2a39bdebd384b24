package io.shareddb.api.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.api.admin.backup.archive.ContinuousArchive;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.DirectoryObjects;
import io.shareddb.api.admin.backup.store.DirectoryStore;
import io.shareddb.api.admin.backup.store.StoredBackup;
import io.shareddb.api.admin.backup.store.TargetStore;
import io.shareddb.api.admin.backup.store.TestCodecs;
import io.shareddb.cluster.storage.ObservedAges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the retention of scheduled backups, with a limit of one backup. Each test adds the newest backup first. */
class BackupSchedulerTest {
    private static final Instant NOW = Instant.parse("2026-03-01T04:00:00Z");

    private final List<StoredBackup> backups = new ArrayList<>();
    private final Path targetDirectory;
    private final DirectoryStore local;
    private final TargetStore target;

    BackupSchedulerTest(@TempDir Path localDirectory, @TempDir Path targetDirectory) {
        this.targetDirectory = targetDirectory;
        this.local = new DirectoryStore("node1", localDirectory);
        this.target = new TargetStore(new DirectoryObjects(targetDirectory, 0), TestCodecs.of("key"), () -> {});
    }

    @Test
    void backupFromBeforeAStepDoesNotStopTheSchedule() {
        BackupScheduler.Slot slot = new BackupScheduler.Slot(NOW);
        AtomicInteger starts = new AtomicInteger();
        slot.notice(NOW.plus(Duration.ofDays(30)), Duration.ZERO, NOW, 0);
        slot.notice(NOW, Duration.ofDays(3), NOW.plusSeconds(5), 0);

        slot.startIfDue(0, starts::incrementAndGet);
        slot.startIfDue(Duration.ofMinutes(29).toNanos(), starts::incrementAndGet);
        slot.startIfDue(Duration.ofMinutes(31).toNanos(), starts::incrementAndGet);

        assertThat(starts).hasValue(2);
    }

    @Test
    void backupOfADonorWhoseClockIsBehindIsNotRepeated() {
        BackupScheduler.Slot slot = new BackupScheduler.Slot(NOW);
        AtomicInteger starts = new AtomicInteger();
        slot.startIfDue(0, starts::incrementAndGet);

        slot.notice(NOW.minus(Duration.ofDays(1)), Duration.ZERO, NOW, 1);
        slot.startIfDue(Duration.ofHours(1).toNanos(), starts::incrementAndGet);

        assertThat(starts).hasValue(1);
    }

    @Test
    void expiredBackupLeavesNoFileInAnyStore() throws IOException {
        Backup newest = addOlder(".files", true);
        Backup expired = addOlder(".files", true);

        deleteExpired();

        assertThat(local.list()).containsExactly(newest);
        assertThat(target.list()).containsExactly(newest);
        for (Path directory : List.of(local.directory(), targetDirectory)) {
            assertThat(directory)
                    .isDirectoryNotContaining(file -> file.toString().contains(expired.id()));
        }
    }

    @Test
    void failedUploadsDoNotEmptyTheTarget() throws IOException {
        Backup newest = addOlder(".sql", false);
        addOlder(".sql", false);
        Backup lastUploaded = addOlder(".sql", true);

        deleteExpired();

        assertThat(local.list()).containsExactlyInAnyOrder(newest, lastUploaded);
        assertThat(target.list()).containsExactly(lastUploaded);
    }

    @Test
    void sqlDumpDoesNotDisplaceTheLastUploadedSeedOfARebuild() throws IOException {
        Backup dump = addOlder(".sql", true);
        addOlder(".files", false);
        Backup seed = addOlder(".files", true);
        addOlder(".files", true);

        deleteExpired();

        assertThat(target.list()).containsExactlyInAnyOrder(dump, seed);
    }

    @Test
    void manualBackupsAndThoseOfAnotherClusterNeverExpire() throws IOException {
        addOlder(".files", true);
        addOlder(Backup.Kind.manual, "c1", ".files", true);
        addOlder(Backup.Kind.scheduled, "lost", ".files", true);

        deleteExpired();

        assertThat(target.list()).hasSize(3);
    }

    @Test
    void backupsOfAFormerClusterExpireOnlyWhileTheTargetCanRebuildThePresent() throws IOException {
        Backup newest = addOlder(".files", true);
        addOlder(Backup.Kind.scheduled, "former", ".files", true);
        deleteExpired(Optional.empty());
        deleteExpired(Optional.of(addOlder(".files", false))); // The target has lost this backup since.
        assertThat(target.list()).hasSize(2);

        deleteExpired();
        assertThat(target.list()).containsExactly(newest);
    }

    private void deleteExpired() throws IOException {
        deleteExpired(target.list().stream().filter(Backup::canSeedRebuild).max(Comparator.comparing(Backup::time)));
    }

    private void deleteExpired(Optional<Backup> base) throws IOException {
        Set<String> clusters = Set.of("c1", "former");
        BackupScheduler.deleteExpired(
                new BackupSchedule(List.of(LocalTime.of(3, 0)), false, 1, Duration.ofDays(30), 1000),
                "c1",
                clusters,
                backups,
                base.map(backup -> new ContinuousArchive.Protection(backup, clusters)),
                new ObservedAges(local.directory().resolve("ages.json"), 0));
    }

    private Backup addOlder(String format, boolean uploaded) throws IOException {
        return addOlder(Backup.Kind.scheduled, "c1", format, uploaded);
    }

    private Backup addOlder(Backup.Kind kind, String cluster, String format, boolean uploaded) throws IOException {
        Instant at = NOW.minus(Duration.ofDays(backups.size()));
        String id = Backup.newId(at);
        Backup backup = new Backup(
                id,
                "",
                kind,
                at.toString(),
                "1",
                new Backup.Source(cluster, "MariaDB 11.4.5", "0-1-1", "1-0", "plain", null, List.of(), List.of()),
                "",
                id + format + ".gpg",
                4,
                "",
                0,
                "node1",
                "",
                Backup.Verification.NONE,
                List.of(),
                null);
        local.add(backup, Files.writeString(local.newFile(), "rows"));
        if (uploaded) {
            target.add(backup, local.file(backup), Files.createFile(local.uploadJournal(backup)), offset -> {});
        }
        backups.add(new StoredBackup(backup, uploaded ? List.of(local, target) : List.of(local)));
        return backup;
    }
}
