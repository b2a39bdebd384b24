/** The PostgreSQL engine family. Start at {@link io.shareddb.engine.postgresql.PostgresProvider}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.postgresql;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
