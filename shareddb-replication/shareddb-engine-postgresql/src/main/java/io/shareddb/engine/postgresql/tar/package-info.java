/** Tar archives of data directories and of the embedded programs. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.postgresql.tar;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
