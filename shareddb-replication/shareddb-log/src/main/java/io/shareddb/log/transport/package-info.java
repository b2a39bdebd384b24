/**
 * The authenticated, ordered and lossy transport between the nodes of a Raft log. Start at
 * {@link io.shareddb.log.transport.LogTransport}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.log.transport;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
