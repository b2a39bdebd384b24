/** The command line. Start at {@link io.shareddb.server.launcher.Main}. Only this package ends the process, writes to
 * the terminal or configures the logging back end. */
@NullMarked
package io.shareddb.server.launcher;

import org.jspecify.annotations.NullMarked;
