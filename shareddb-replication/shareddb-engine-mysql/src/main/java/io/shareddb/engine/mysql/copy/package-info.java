/**
 * Writes and loads logical snapshots, which contain the DDL and the rows of an engine. Start at
 * {@link io.shareddb.engine.mysql.copy.SqlSnapshotWriter} and {@link io.shareddb.engine.mysql.copy.SqlSnapshotLoader}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.copy;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
