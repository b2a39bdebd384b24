/**
 * The requests and status reports that nodes exchange outside the Raft log. Start at
 * {@link io.shareddb.cluster.peer.PeerClient}.
 */
@NullMarked
package io.shareddb.cluster.peer;

import org.jspecify.annotations.NullMarked;
