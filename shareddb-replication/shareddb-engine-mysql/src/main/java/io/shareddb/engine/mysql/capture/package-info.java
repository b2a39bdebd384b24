/** The leader's side of replication, which reads transactions from the engine's binlog and appends them to the log. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.capture;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
