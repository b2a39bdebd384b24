/** Acts as a binlog server that streams transactions from the history to a follower's engine. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.relay;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
