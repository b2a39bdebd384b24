/** Positions, timelines and records of the write-ahead log (WAL), and their form in the Raft log. */
@NullMarked
package io.shareddb.engine.postgresql.wal;

import org.jspecify.annotations.NullMarked;
