package io.shareddb.node.config;

import io.shareddb.api.admin.check.CheckSchedule;
import java.time.Duration;
import java.util.Optional;

/** Reads the settings of the self-check. Stateless. */
final class CheckConfig {
    private CheckConfig() {}

    static CheckSchedule read(SettingReader reader) {
        return new CheckSchedule(
                unlessOff(reader, Setting.CHECK_INTERVAL),
                unlessOff(reader, Setting.CHECK_DDL_DELAY),
                reader.flag(Setting.CHECK_REPAIR));
    }

    private static Optional<Duration> unlessOff(SettingReader reader, Setting setting) {
        return reader.text(setting).equals("off")
                ? Optional.empty()
                : Optional.of(reader.duration(setting, Duration.ofSeconds(1), Duration.ofDays(365)));
    }
}
