package io.shareddb.api.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.cluster.storage.ObservedAges;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupScheduleTest {
    private static final Instant NOW = Instant.parse("2026-03-01T02:00:00Z");

    private final Backup failed = backup(1, "failed");
    private final Backup newest = backup(2, "ok");
    private final Backup middle = backup(3, "ok");
    private final Backup oldest = backup(9, "none");
    private final List<Backup> all = List.of(failed, newest, middle, oldest);
    private final ObservedAges ages;

    BackupScheduleTest(@TempDir Path directory) {
        ages = new ObservedAges(directory.resolve("ages.json"), 0);
        ages.observe(Set.of(oldest.id()), false, 0);
        ages.observe(Set.of(middle.id()), false, Duration.ofDays(6).toNanos());
        ages.observe(Set.of(newest.id()), false, Duration.ofDays(7).toNanos());
        ages.observe(Set.of(), false, Duration.ofDays(9).toNanos());
    }

    @Test
    void timesMayLackALeadingZeroAndHaveSpaces() {
        assertThat(BackupSchedule.parseTimes("15:30 3:00, 03:00:00,").map(BackupSchedule::formatTimes))
                .contains("03:00,15:30");
        assertThat(BackupSchedule.parseTimes("off").map(BackupSchedule::formatTimes))
                .contains("off");
        assertThat(List.of("", "3", "24:00", "3:60", "3:00:30", "off,3:00"))
                .allSatisfy(text -> assertThat(BackupSchedule.parseTimes(text)).isEmpty());
    }

    @Test
    void wrongTimestampsExpireNoRecentBackup() {
        List<Backup> byTime = List.of(backup(-900, "ok", 2), backup(1, "ok", 3), middle, backup(900, "ok", 4));

        assertThat(schedule(4, 10, 400).expired(byTime, "c1", ages)).isEmpty();
        assertThat(schedule(2, 10, 400).expired(byTime, "c1", ages)).containsExactly(middle);
    }

    @Test
    void timesWrapAroundMidnight() {
        assertThat(schedule(1, 1, 1).previous(NOW)).contains(Instant.parse("2026-02-28T15:00:00Z"));
        assertThat(schedule(1, 1, 1).next(NOW)).contains(Instant.parse("2026-03-01T03:00:00Z"));
    }

    @Test
    void countAgeAndSizeEachLimitRetention() {
        assertThat(schedule(3, 10, 300).expired(all, "c1", ages)).isEmpty();
        assertThat(schedule(2, 10, 300).expired(all, "c1", ages)).containsExactly(oldest);
        assertThat(schedule(3, 8, 300).expired(all, "c1", ages)).containsExactly(oldest);
        assertThat(schedule(3, 10, 299).expired(all, "c1", ages)).containsExactly(oldest);
    }

    @Test
    void backupsAfterSchemaChangesDisplaceOnlyEachOther() {
        List<Backup> extra = IntStream.of(-3, -2, -1)
                .mapToObj(days -> backup(days, "none", -days, BackupSchedule.AFTER_SCHEMA_CHANGE))
                .toList();
        List<Backup> mixed =
                Stream.concat(extra.stream(), Stream.of(newest, middle)).toList();

        assertThat(schedule(2, 10, 1000).expired(mixed, "c1", ages)).containsExactly(extra.get(2));
    }

    @Test
    void newestGoodBackupIsAlwaysKept() {
        assertThat(schedule(1, 1, 1).expired(all, "c1", ages)).containsExactly(middle, oldest);
    }

    private static BackupSchedule schedule(int keep, int days, long bytes) {
        return new BackupSchedule(
                List.of(LocalTime.of(3, 0), LocalTime.of(15, 0)), true, keep, Duration.ofDays(days), bytes);
    }

    private static Backup backup(int daysOld, String state) {
        return backup(daysOld, state, 1);
    }

    private static Backup backup(int daysOld, String state, int seq) {
        return backup(daysOld, state, seq, "");
    }

    private static Backup backup(int daysOld, String state, int seq, String name) {
        Instant at = NOW.minus(Duration.ofDays(daysOld));
        String id = Backup.newId(at);
        return new Backup(
                id,
                name,
                Backup.Kind.scheduled,
                at.toString(),
                String.valueOf(seq),
                new Backup.Source("c1", "MariaDB 11.4.5", "", "1-0", "plain", null, List.of(), List.of()),
                "",
                id + ".sql",
                100,
                "",
                0,
                "",
                "",
                new Backup.Verification(state, null, null),
                List.of(),
                null);
    }
}
