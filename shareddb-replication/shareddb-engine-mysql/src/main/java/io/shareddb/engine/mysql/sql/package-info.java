/** Reads SQL text as far as replication has to understand it. Nothing here talks to an engine. */
@NullMarked
package io.shareddb.engine.mysql.sql;

import org.jspecify.annotations.NullMarked;
