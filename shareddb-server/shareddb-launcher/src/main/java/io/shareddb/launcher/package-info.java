/**
 * The command-line entry point. Start at {@link io.shareddb.launcher.Main}. Only this package exits the process, writes
 * to the terminal or configures the logging backend.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.launcher;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
