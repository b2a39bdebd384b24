/** Acts as a binlog server that streams transactions from the archive to a follower's engine. */
@NullMarked
package io.shareddb.engine.mysql.relay;

import org.jspecify.annotations.NullMarked;
