/** A node's PostgreSQL engine: its start, its role changes, and the replacement of its files. */
@NullMarked
package io.shareddb.engine.postgresql.managed;

import org.jspecify.annotations.NullMarked;
