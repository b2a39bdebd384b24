package io.shareddb.node.config;

import io.shareddb.api.admin.check.CheckSchedule;
import java.time.Duration;
import java.util.Optional;

/** Reads the settings of the self-check. Stateless. */
final class CheckConfigReader {
    private CheckConfigReader() {}

    static CheckSchedule read(SettingReader reader) {
        return new CheckSchedule(
                durationOrOff(reader, Setting.CHECK_INTERVAL),
                durationOrOff(reader, Setting.CHECK_DDL_DELAY),
                reader.flag(Setting.CHECK_REPAIR));
    }

    private static Optional<Duration> durationOrOff(SettingReader reader, Setting setting) {
        return reader.text(setting).equals("off")
                ? Optional.empty()
                : Optional.of(reader.duration(setting, Duration.ofSeconds(1), Duration.ofDays(365)));
    }
}
