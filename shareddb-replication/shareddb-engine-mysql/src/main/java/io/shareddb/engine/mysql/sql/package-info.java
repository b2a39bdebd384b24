/** Parses SQL text to the extent that replication requires. No class in this package connects to an engine. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.sql;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
