/**
 * The requests and status reports that nodes exchange outside the Raft log. Start at
 * {@link io.shareddb.cluster.peer.PeerClient}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.peer;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
