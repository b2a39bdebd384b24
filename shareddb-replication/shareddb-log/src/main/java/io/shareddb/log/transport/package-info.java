/**
 * The authenticated, ordered and lossy transport between the nodes of a Raft log. Start at
 * {@link io.shareddb.log.transport.LogTransport}.
 */
@NullMarked
package io.shareddb.log.transport;

import org.jspecify.annotations.NullMarked;
