/** Positions, timelines and records of the write-ahead log (WAL), and their form in the Raft log. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.postgresql.wal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
