/** Connections to a running PostgreSQL server. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.postgresql.server;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
