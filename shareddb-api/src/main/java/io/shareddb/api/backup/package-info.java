/**
 * Backups, restores and branches as operations of the cluster. {@link BackupFeature} puts the parts together;
 * {@code docs/how-to/back-up-and-restore.md} describes their behavior.
 */
@NullMarked
package io.shareddb.api.backup;

import org.jspecify.annotations.NullMarked;
