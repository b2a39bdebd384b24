/** The activity, metrics and variables that an engine reports. Start at {@link StatusReader}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.monitor;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
