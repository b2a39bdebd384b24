/** The PostgreSQL engine family. Start at {@link io.shareddb.engine.postgresql.PostgresProvider}. */
@NullMarked
package io.shareddb.engine.postgresql;

import org.jspecify.annotations.NullMarked;
