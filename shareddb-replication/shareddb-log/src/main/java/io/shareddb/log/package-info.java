/**
 * The replicated log: Raft behind one small interface, its transports and its storage. Start at {@link ReplicatedLog}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.log;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
