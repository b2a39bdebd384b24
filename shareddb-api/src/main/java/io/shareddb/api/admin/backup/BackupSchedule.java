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
 * When backups are made, and how long those are kept.
 *
 * @param times of day, in UTC; none switches the schedule off
 * @param keep at least 1
 */
public record BackupSchedule(List<LocalTime> times, boolean verify, int keep, Duration maxAge, long maxBytes) {
    /** The latest time of the schedule that has come. */
    Optional<Instant> previous(Instant now) {
        return around(now).filter(time -> !time.isAfter(now)).max(Instant::compareTo);
    }

    public Optional<Instant> next(Instant now) {
        return around(now).filter(now::isBefore).min(Instant::compareTo);
    }

    private Stream<Instant> around(Instant now) {
        return Stream.of(-1, 0, 1).flatMap(days -> times.stream()
                .map(time ->
                        now.atOffset(ZoneOffset.UTC).plusDays(days).with(time).toInstant()));
    }

    /**
     * The scheduled backups that exceed a limit. The newest good one always stays, and failed ones displace none.
     *
     * @param scheduled newest first
     */
    List<Backup> expired(List<Backup> scheduled, Instant now) {
        List<Backup> expired = new ArrayList<>();
        int count = 0;
        long bytes = 0;
        for (Backup backup : scheduled) {
            boolean failed = backup.verification().failed();
            count += failed ? 0 : 1;
            bytes += failed ? 0 : backup.bytes();
            boolean beyond = count > keep
                    || bytes > maxBytes
                    || backup.time().plus(maxAge).isBefore(now);
            if (failed ? count > 0 : count > 1 && beyond) {
                expired.add(backup);
            }
        }
        return expired;
    }
}
