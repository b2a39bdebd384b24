/** The SQL dialect of the query console and the data browser, and the reader of SQL scripts. */
@NullMarked
package io.shareddb.engine.postgresql.query;

import org.jspecify.annotations.NullMarked;
