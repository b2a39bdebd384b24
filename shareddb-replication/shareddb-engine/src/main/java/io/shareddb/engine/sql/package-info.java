/** JDBC sessions on the replicated database, for the families that use SQL. Start at {@link SqlConnections}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.sql;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
