/**
 * Streams the transaction history to readers outside the cluster. This package only reads the history and never delays
 * its compaction.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.changes;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
