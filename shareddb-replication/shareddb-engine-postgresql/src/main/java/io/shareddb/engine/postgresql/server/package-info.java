/** Connections to a running PostgreSQL server. */
@NullMarked
package io.shareddb.engine.postgresql.server;

import org.jspecify.annotations.NullMarked;
