/**
 * The output of the commands: tables, CSV, JSON, progress, exit codes. Knows neither clusters nor
 * HTTP. Start at {@link io.shareddb.launcher.terminal.Output}.
 */
@NullMarked
package io.shareddb.launcher.terminal;

import org.jspecify.annotations.NullMarked;
