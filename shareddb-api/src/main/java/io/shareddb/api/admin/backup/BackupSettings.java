package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.S3Store;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The backup settings of a node.
 *
 * @param directory the directory that holds the node's backups
 * @param codec the codec, which holds the encryption key
 */
public record BackupSettings(
        Path directory, BackupCodec codec, Optional<S3Store.Bucket> bucket, BackupSchedule schedule) {}
