/**
 * The replicated log, built on MicroRaft. No other package depends on that library. Start at
 * {@link io.shareddb.log.raft.RaftReplicatedLog}.
 *
 * <p>Except for a few entry points, all code runs on the log thread (see {@link io.shareddb.log.transport.LogThread}).
 * {@code RaftCore} drives MicroRaft and holds the state that is needed to do so safely. {@code SegmentRaftStore}
 * persists MicroRaft's state, and {@code Outbox} and {@code MessageCodec} carry its messages.
 *
 * <p>Several classes work around faults of MicroRaft 0.9. The decision record
 * {@code docs/explanation/adr/0002-microraft-core-with-our-transport-and-files.md} lists each fault with its workaround
 * and its test in {@code MicroRaftWorkaroundsTest}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.log.raft;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
