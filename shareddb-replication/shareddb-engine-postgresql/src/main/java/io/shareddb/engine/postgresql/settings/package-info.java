/**
 * Gives a PostgreSQL server the cluster's settings. Start at {@link
 * io.shareddb.engine.postgresql.settings.PostgresConfigurator}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.postgresql.settings;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
