/** The databases, tables and columns of a PostgreSQL server. */
@NullMarked
package io.shareddb.engine.postgresql.catalog;

import org.jspecify.annotations.NullMarked;
