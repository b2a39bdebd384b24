/**
 * Reads the schema objects of an engine from {@code information_schema} and {@code SHOW CREATE}. {@link
 * io.shareddb.engine.mysql.catalog.Catalog} is the entry point.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.catalog;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
