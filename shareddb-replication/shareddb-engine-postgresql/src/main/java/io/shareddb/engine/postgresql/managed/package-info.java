/** A node's PostgreSQL engine: its start, its role changes, and the replacement of its files. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.postgresql.managed;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
