/**
 * Runs the engines that the operator manages: finds the executable, creates the data directory and controls the
 * process. Start at {@link io.shareddb.engine.mysql.managed.ManagedEngine}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.managed;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
