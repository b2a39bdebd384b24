/** PostgreSQL's programs: their location, options and processes, and the preparation of a data directory. */
@NullMarked
package io.shareddb.engine.postgresql.process;

import org.jspecify.annotations.NullMarked;
