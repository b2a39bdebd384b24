/** The handling of processes, options and log files that all managed engines share. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.managed;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
