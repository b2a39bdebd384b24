package io.shareddb.api.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.api.admin.backup.store.Backup;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupScheduleTest {
    private static final Instant NOW = Instant.parse("2026-03-01T02:00:00Z");

    private final Backup failed = backup(1, "failed");
    private final Backup newest = backup(2, "ok");
    private final Backup middle = backup(3, "ok");
    private final Backup oldest = backup(9, "none");
    private final List<Backup> all = List.of(failed, newest, middle, oldest);

    @Test
    void timesWrapAroundMidnight() {
        assertThat(schedule(1, 1, 1).previous(NOW)).contains(Instant.parse("2026-02-28T15:00:00Z"));
        assertThat(schedule(1, 1, 1).next(NOW)).contains(Instant.parse("2026-03-01T03:00:00Z"));
    }

    @Test
    void countAgeAndSizeEachLimitRetention() {
        assertThat(schedule(3, 10, 300).expired(all, NOW)).isEmpty();
        assertThat(schedule(2, 10, 300).expired(all, NOW)).containsExactly(oldest);
        assertThat(schedule(3, 8, 300).expired(all, NOW)).containsExactly(oldest);
        assertThat(schedule(3, 10, 299).expired(all, NOW)).containsExactly(oldest);
    }

    @Test
    void newestGoodBackupIsAlwaysKept() {
        assertThat(schedule(1, 1, 1).expired(all, NOW)).containsExactly(middle, oldest);
    }

    private static BackupSchedule schedule(int keep, int days, long bytes) {
        return new BackupSchedule(
                List.of(LocalTime.of(3, 0), LocalTime.of(15, 0)), true, keep, Duration.ofDays(days), bytes);
    }

    private static Backup backup(int daysOld, String state) {
        Instant at = NOW.minus(Duration.ofDays(daysOld));
        String id = Backup.newId(at);
        return new Backup(
                id,
                "",
                Backup.Kind.scheduled,
                at.toString(),
                "1",
                null,
                "",
                id + ".sql",
                100,
                "",
                0,
                "",
                "",
                new Backup.Verification(state, null, null),
                List.of());
    }
}
