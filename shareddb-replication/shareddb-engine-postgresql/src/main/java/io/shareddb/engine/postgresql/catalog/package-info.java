/** The databases, tables and columns of a PostgreSQL server. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.postgresql.catalog;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
