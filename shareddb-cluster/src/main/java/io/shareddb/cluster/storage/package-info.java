/**
 * Disk space monitoring and retention of the transaction history. Start at {@link
 * io.shareddb.cluster.storage.StorageManager}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.storage;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
