/**
 * Recovers a cluster that has permanently lost its quorum. Start at {@link io.shareddb.cluster.recovery.Recovery}.
 *
 * <pre>
 * Survivor (files of a stopped node) ──► Recovery.of chooses a log ──confirmed──► plan stored on every node
 *   ──► new membership written to the chosen log ──► every survivor moved to a new cluster id ──► plan done
 * </pre>
 *
 * <p>The new id keeps the lost nodes out, because Raft logs with different cluster ids do not communicate. The new
 * cluster also reports the ids that it replaces, so nodes of the old cluster learn that they were left out.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.recovery;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
