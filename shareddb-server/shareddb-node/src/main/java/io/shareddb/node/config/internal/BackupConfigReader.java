package io.shareddb.node.config.internal;

import io.shareddb.api.admin.backup.BackupHost.BackupSettings;
import io.shareddb.api.admin.backup.BackupSchedule;
import io.shareddb.api.admin.backup.archive.RequestedState;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.BucketProvider;
import io.shareddb.api.admin.backup.store.DirectoryObjects;
import io.shareddb.api.admin.backup.store.ObjectStore;
import io.shareddb.cluster.storage.StorageLimits;
import io.shareddb.log.value.Times;
import io.shareddb.node.config.Setting;
import io.shareddb.node.layout.NodeLayout;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads and validates the backup settings. Stateless. */
final class BackupConfigReader {
    private static final Pattern TARGET = Pattern.compile("/.*|s3://([\\w.-]++)/?([\\w./-]*)");

    /** A host name with an underscore can have neither a certificate nor a bucket's name in front of it. */
    private static final Pattern ENDPOINT = Pattern.compile(
            "|(https?://((\\{bucket}\\.)?[A-Za-z0-9.-]+" + "|\\[[\\p{XDigit}:.]+])|http://[\\w.-]+)(:\\d{1,5})?/?");

    private BackupConfigReader() {}

    static BackupSettings read(SettingReader reader, Path dataDirectory, StorageLimits storage) {
        String format = reader.choice(Setting.BACKUP_FORMAT);
        Optional<ObjectStore> target = store(reader, Setting.BACKUP_TARGET, 2 * storage.refuseBytes());
        String directory = reader.text(Setting.BACKUP_DIR);
        if (!directory.isEmpty() && Path.of(directory).equals(Path.of(reader.text(Setting.BACKUP_TARGET)))) {
            reader.addProblem(
                    Setting.BACKUP_DIR, "a directory other than BACKUP_TARGET, which the node does not trust");
        }
        String key = reader.textOrFile(Setting.BACKUP_KEY);
        String previousKey = reader.textOrFile(Setting.BACKUP_KEY_PREVIOUS);
        if (key.isEmpty() && !previousKey.isEmpty()) {
            reader.addProblem(Setting.BACKUP_KEY, "a value, since BACKUP_KEY_PREVIOUS is set");
        }
        return new BackupSettings(
                directory.isEmpty()
                        ? new NodeLayout(dataDirectory).dumps()
                        : Path.of(directory).toAbsolutePath(),
                new BackupCodec(key, previousKey),
                target,
                reader.duration(Setting.BACKUP_ARCHIVE_DELAY, Duration.ofSeconds(1), Duration.ofHours(1)),
                format.equals("auto") ? target.isPresent() : format.equals("snapshot"),
                schedule(reader));
    }

    static Optional<RebuildConfig> readRebuild(SettingReader reader) {
        Optional<RequestedState> at = RequestedState.parse(reader.text(Setting.REBUILD_AT));
        if (at.isEmpty()) {
            reader.addProblem(
                    Setting.REBUILD_AT, "latest, a sequence number, the ID of a backup, or " + Times.MOMENT_SYNTAX);
        }
        Optional<ObjectStore> source = store(reader, Setting.REBUILD_FROM, 0);
        if (!reader.isSet(Setting.REBUILD_FROM) && !at.equals(Optional.of(new RequestedState.Latest()))) {
            reader.addProblem(Setting.REBUILD_FROM, "a value, since REBUILD_AT is set");
        }
        Stream.of(Setting.ENGINE_HOST, Setting.ADOPT)
                .filter(setting -> source.isPresent() && reader.isSet(setting))
                .forEach(setting -> reader.addProblem(setting, "no value, since REBUILD_FROM is set"));
        boolean acceptsRecomputed = reader.flag(Setting.REBUILD_ACCEPT_RECOMPUTED);
        boolean restoresSettings = reader.flag(Setting.REBUILD_SETTINGS);
        return source.flatMap(
                store -> at.map(state -> new RebuildConfig(store, state, acceptsRecomputed, restoresSettings)));
    }

    private static BackupSchedule schedule(SettingReader reader) {
        Optional<List<LocalTime>> times = reader.accept(
                Setting.BACKUP_AT,
                BackupSchedule.parseTimes(reader.text(Setting.BACKUP_AT)),
                BackupSchedule::formatTimes,
                BackupSchedule.TIMES_SYNTAX);
        return new BackupSchedule(
                times.orElse(List.of()),
                reader.flag(Setting.BACKUP_VERIFY),
                reader.number(Setting.BACKUP_KEEP, 1, BackupSchedule.MAX_KEEP),
                reader.duration(Setting.BACKUP_KEEP_AGE, Duration.ofHours(1), Duration.ofDays(3650)),
                reader.bytes(Setting.BACKUP_KEEP_SIZE, 1_000_000));
    }

    private static Optional<ObjectStore> store(SettingReader reader, Setting location, long reserveBytes) {
        if (reader.text(location).isEmpty()) {
            return Optional.empty();
        }
        Matcher target =
                TARGET.matcher(reader.text(location, TARGET, "s3://bucket, s3://bucket/prefix or an absolute path"));
        if (target.matches() && target.group(1) == null) {
            return Optional.of(new DirectoryObjects(Path.of(target.group()), reserveBytes));
        }
        boolean hasAccessKey = !reader.textOrFile(Setting.BACKUP_S3_ACCESS_KEY).isEmpty();
        if (hasAccessKey == reader.textOrFile(Setting.BACKUP_S3_SECRET_KEY).isEmpty()) {
            Setting missing = hasAccessKey ? Setting.BACKUP_S3_SECRET_KEY : Setting.BACKUP_S3_ACCESS_KEY;
            reader.addProblem(missing, "both keys of the bucket, or neither");
        }
        String endpoint = reader.text(
                Setting.BACKUP_S3_ENDPOINT,
                ENDPOINT,
                "a URL without a path; a host with an underscore needs http:// and no {bucket}");
        if (!target.matches()) {
            return Optional.empty();
        }
        var provider = ServiceLoader.load(BucketProvider.class, BucketProvider.class.getClassLoader())
                .findFirst();
        if (provider.isEmpty()) {
            reader.addProblem(location, "a directory, or the dependency io.shareddb:shareddb-s3 for a bucket");
        }
        return provider.map(buckets -> buckets.open(new BucketProvider.Bucket(
                target.group(1),
                withTrailingSlash(target.group(2)),
                endpoint,
                reader.text(Setting.BACKUP_S3_REGION),
                reader.optionalPath(Setting.BACKUP_S3_CA),
                () -> reader.reread(Setting.BACKUP_S3_ACCESS_KEY),
                () -> reader.reread(Setting.BACKUP_S3_SECRET_KEY))));
    }

    private static String withTrailingSlash(String text) {
        return text.isEmpty() || text.endsWith("/") ? text : text + "/";
    }
}
