/**
 * Backups, restores and branches as operations of the cluster. {@link BackupFeature} assembles the parts. {@code
 * docs/how-to/back-up-and-restore.md} describes their behavior.
 */
@NullMarked
package io.shareddb.api.admin.backup;

import org.jspecify.annotations.NullMarked;
