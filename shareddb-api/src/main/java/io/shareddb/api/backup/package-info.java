/**
 * Backups, restores and branches as operations of the cluster. {@link BackupFeature} puts the parts together;
 * {@code docs/backups.md} says what they promise.
 */
@NullMarked
package io.shareddb.api.backup;

import org.jspecify.annotations.NullMarked;
