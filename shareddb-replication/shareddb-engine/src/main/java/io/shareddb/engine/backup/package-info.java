/**
 * The family-specific parts of backups, restores and branches. {@link BackupEngine} writes backups and starts scratch
 * engines, a {@link ScratchInstance} reconstructs an earlier state, and {@link RestoreEngine} returns the cluster to
 * that state. Storage, encryption, the schedule and the choice of a backup are the same for all families, and belong to
 * the management API.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.backup;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
