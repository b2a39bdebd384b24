/**
 * Backups, restores and branches as operations of the cluster. {@link BackupFeature} assembles the parts. {@code
 * docs/how-to/back-up-and-restore.md} describes their behavior.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.admin.backup;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
