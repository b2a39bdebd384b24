package io.shareddb.node.config.internal;

import io.shareddb.api.admin.backup.BackupHost.BackupSettings;
import io.shareddb.api.admin.backup.BackupSchedule;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.S3Store;
import io.shareddb.node.config.Setting;
import io.shareddb.node.layout.NodeLayout;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads and validates the backup settings. Stateless. */
final class BackupConfigReader {
    private static final String TIME = "([01]\\d|2[0-3]):[0-5]\\d";
    private static final Pattern TIMES = Pattern.compile("off|" + TIME + "(," + TIME + "){0,47}");
    private static final Pattern TARGET = Pattern.compile("s3://([a-z0-9.-]+)/?([\\w./-]*)");
    private static final Pattern ENDPOINT = Pattern.compile("(https?://[^\\s/?#@]+/?)?");

    private BackupConfigReader() {}

    static BackupSettings read(SettingReader reader, Path dataDirectory) {
        String directory = reader.text(Setting.BACKUP_DIR);
        return new BackupSettings(
                directory.isEmpty()
                        ? new NodeLayout(dataDirectory).dumps()
                        : Path.of(directory).toAbsolutePath(),
                new BackupCodec(reader.textOrFile(Setting.BACKUP_KEY)),
                bucket(reader),
                schedule(reader));
    }

    private static BackupSchedule schedule(SettingReader reader) {
        String times = reader.text(Setting.BACKUP_AT, TIMES, "times such as 03:00 or 03:00,15:00; or off");
        return new BackupSchedule(
                Stream.of(times.split(","))
                        .filter(time -> time.matches(TIME))
                        .map(LocalTime::parse)
                        .toList(),
                reader.flag(Setting.BACKUP_VERIFY),
                reader.number(Setting.BACKUP_KEEP, 1, 1000),
                reader.duration(Setting.BACKUP_KEEP_AGE, Duration.ofHours(1), Duration.ofDays(3650)),
                reader.bytes(Setting.BACKUP_KEEP_SIZE, 1_000_000));
    }

    private static Optional<S3Store.Bucket> bucket(SettingReader reader) {
        if (reader.text(Setting.BACKUP_TARGET).isEmpty()) {
            return Optional.empty();
        }
        Matcher target =
                TARGET.matcher(reader.text(Setting.BACKUP_TARGET, TARGET, "s3://bucket or s3://bucket/prefix"));
        Stream.of(Setting.BACKUP_S3_ACCESS_KEY, Setting.BACKUP_S3_SECRET_KEY)
                .filter(key -> !reader.isSet(key) && !reader.isSet(SettingSources.fileSetting(key)))
                .forEach(key -> reader.addProblem(key, "a value, since BACKUP_TARGET is set"));
        String region = reader.text(Setting.BACKUP_S3_REGION);
        String endpoint = reader.text(Setting.BACKUP_S3_ENDPOINT, ENDPOINT, "a URL without a path");
        if (!target.matches()) {
            return Optional.empty();
        }
        return Optional.of(new S3Store.Bucket(
                target.group(1),
                withTrailingSlash(target.group(2)),
                endpoint.isEmpty() ? "https://s3." + region + ".amazonaws.com/" : withTrailingSlash(endpoint),
                region,
                reader.textOrFile(Setting.BACKUP_S3_ACCESS_KEY),
                reader.textOrFile(Setting.BACKUP_S3_SECRET_KEY)));
    }

    private static String withTrailingSlash(String text) {
        return text.isEmpty() || text.endsWith("/") ? text : text + "/";
    }
}
