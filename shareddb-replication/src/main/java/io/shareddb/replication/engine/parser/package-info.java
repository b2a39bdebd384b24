/** Reads SQL text as far as replication has to understand it. Nothing here talks to an engine. */
@NullMarked
package io.shareddb.replication.engine.parser;

import org.jspecify.annotations.NullMarked;
