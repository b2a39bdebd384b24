package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.backup.store.Backup;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The times and the retention limits of scheduled backups.
 *
 * @param times the times of day, in UTC; an empty list disables the schedule
 * @param keep the maximum number of backups to keep, at least 1
 */
public record BackupSchedule(List<LocalTime> times, boolean verify, int keep, Duration maxAge, long maxBytes) {
    /** Returns the latest scheduled time that is not after {@code now}. */
    Optional<Instant> previous(Instant now) {
        return timesAround(now).filter(time -> !time.isAfter(now)).max(Instant::compareTo);
    }

    public Optional<Instant> next(Instant now) {
        return timesAround(now).filter(now::isBefore).min(Instant::compareTo);
    }

    private Stream<Instant> timesAround(Instant now) {
        return Stream.of(-1, 0, 1).flatMap(days -> times.stream()
                .map(time ->
                        now.atOffset(ZoneOffset.UTC).plusDays(days).with(time).toInstant()));
    }

    /**
     * Returns the scheduled backups that exceed a retention limit. The newest usable backup is always kept. A backup
     * that failed verification does not count toward the limits, and expires once a newer usable backup exists.
     *
     * @param scheduled the scheduled backups, newest first
     */
    List<Backup> expired(List<Backup> scheduled, Instant now) {
        List<Backup> expired = new ArrayList<>();
        int count = 0;
        long bytes = 0;
        for (Backup backup : scheduled) {
            boolean failed = backup.verification().failed();
            count += failed ? 0 : 1;
            bytes += failed ? 0 : backup.bytes();
            boolean exceedsLimit = count > keep
                    || bytes > maxBytes
                    || backup.time().plus(maxAge).isBefore(now);
            if (failed ? count > 0 : count > 1 && exceedsLimit) {
                expired.add(backup);
            }
        }
        return expired;
    }
}
