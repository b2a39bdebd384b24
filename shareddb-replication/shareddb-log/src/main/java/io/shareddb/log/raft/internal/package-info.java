/**
 * The parts of the Raft log that do not depend on MicroRaft: the state and timings that other threads read, and the
 * cursor over committed entries. They are public only for {@code io.shareddb.log.raft} and are not part of the API.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.log.raft.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
