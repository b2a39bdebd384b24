/** The MySQL-specific part of the query console and the data browser. Start at {@link MySqlDialect}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.query;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
