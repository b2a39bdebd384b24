/** The activity, metrics and settings of a running PostgreSQL server. */
@NullMarked
package io.shareddb.engine.postgresql.monitor;

import org.jspecify.annotations.NullMarked;
