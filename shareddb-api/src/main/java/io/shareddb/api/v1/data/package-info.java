/** The endpoints for databases, tables, rows and queries. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.v1.data;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
