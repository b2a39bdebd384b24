/** The activity, metrics and settings of a running PostgreSQL server. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.postgresql.monitor;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
