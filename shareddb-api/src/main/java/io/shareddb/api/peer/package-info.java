/**
 * HTTP communication between the nodes of a cluster. Start at {@link io.shareddb.api.peer.ClusterServer} and
 * {@link io.shareddb.api.peer.HttpPeerClient}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.peer;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
