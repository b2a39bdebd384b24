/** The SQL dialect of the query console and the data browser, and the reader of SQL scripts. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.postgresql.query;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
