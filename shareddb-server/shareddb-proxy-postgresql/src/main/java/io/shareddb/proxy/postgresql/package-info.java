/** The proxy of the PostgreSQL family. Start at {@link io.shareddb.proxy.postgresql.PostgresWireProtocol}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.postgresql;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
