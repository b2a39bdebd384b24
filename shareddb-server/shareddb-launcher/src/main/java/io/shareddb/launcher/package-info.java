/** The command line. Start at {@link io.shareddb.launcher.Main}. Only this package ends the process, writes to
 * the terminal or configures the logging back end. */
@NullMarked
package io.shareddb.launcher;

import org.jspecify.annotations.NullMarked;
