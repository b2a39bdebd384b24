/** The tables in which PostgreSQL stores the cluster's metadata. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.postgresql.metadata;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
