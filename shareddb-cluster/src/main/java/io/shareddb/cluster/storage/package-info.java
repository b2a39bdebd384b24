/**
 * Disk space monitoring and retention of the transaction history. Start at {@link
 * io.shareddb.cluster.storage.StorageManager}.
 */
@NullMarked
package io.shareddb.cluster.storage;

import org.jspecify.annotations.NullMarked;
