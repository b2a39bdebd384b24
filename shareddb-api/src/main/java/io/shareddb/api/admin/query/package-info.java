/** Reads and changes databases, tables and rows through JDBC. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.admin.query;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
