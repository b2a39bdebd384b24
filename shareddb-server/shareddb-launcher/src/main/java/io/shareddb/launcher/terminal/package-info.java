/**
 * The output of the commands: tables, CSV, JSON, progress and exit codes. This package depends on neither the cluster
 * nor HTTP. Start at {@link io.shareddb.launcher.terminal.Output}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.launcher.terminal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
