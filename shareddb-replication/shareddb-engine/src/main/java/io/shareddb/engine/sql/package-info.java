/** JDBC sessions on the replicated database, for the families that use SQL. Start at {@link SqlConnections}. */
@NullMarked
package io.shareddb.engine.sql;

import org.jspecify.annotations.NullMarked;
