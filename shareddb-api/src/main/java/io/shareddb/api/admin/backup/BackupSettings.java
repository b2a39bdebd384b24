package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.S3Store;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What a node is told about backups.
 *
 * @param directory of its backups
 * @param codec has the key
 */
public record BackupSettings(
        Path directory, BackupCodec codec, Optional<S3Store.Bucket> bucket, BackupSchedule schedule) {}
