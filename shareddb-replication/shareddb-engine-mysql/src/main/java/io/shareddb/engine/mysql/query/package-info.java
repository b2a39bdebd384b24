/** The MySQL-specific part of the query console and the data browser. Start at {@link MySqlDialect}. */
@NullMarked
package io.shareddb.engine.mysql.query;

import org.jspecify.annotations.NullMarked;
