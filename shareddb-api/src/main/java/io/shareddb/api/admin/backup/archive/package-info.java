/**
 * The continuous archive of the log in the backup target, and the rebuild of a lost cluster from it. Start at
 * {@link io.shareddb.api.admin.backup.archive.ContinuousArchive} and
 * {@link io.shareddb.api.admin.backup.archive.RebuildSource}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.admin.backup.archive;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
