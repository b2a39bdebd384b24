/** The proxy of the PostgreSQL family. Start at {@link io.shareddb.proxy.postgresql.PostgresWireProtocol}. */
@NullMarked
package io.shareddb.proxy.postgresql;

import org.jspecify.annotations.NullMarked;
