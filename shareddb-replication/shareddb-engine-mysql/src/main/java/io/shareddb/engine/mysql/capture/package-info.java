/** The leader's side of replication, which reads transactions from the engine's binlog and appends them to the log. */
@NullMarked
package io.shareddb.engine.mysql.capture;

import org.jspecify.annotations.NullMarked;
