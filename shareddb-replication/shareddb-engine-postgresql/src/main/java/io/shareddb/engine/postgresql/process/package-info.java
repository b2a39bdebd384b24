/** PostgreSQL's programs: their location, options and processes, and the preparation of a data directory. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.postgresql.process;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
