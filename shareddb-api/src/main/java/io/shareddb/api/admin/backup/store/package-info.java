/**
 * Backup storage: in a node's directory, on other nodes, or in an S3 bucket. A backup consists of a file and a
 * manifest. The manifest is written last and deleted first, so every listed backup is complete. Start at
 * {@link BackupCatalog}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.admin.backup.store;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
