/**
 * The command-line entry point. Start at {@link io.shareddb.launcher.Main}. Only this package exits the process, writes
 * to the terminal or configures the logging backend.
 */
@NullMarked
package io.shareddb.launcher;

import org.jspecify.annotations.NullMarked;
