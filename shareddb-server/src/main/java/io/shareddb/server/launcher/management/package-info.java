/** The commands that call the API of a cluster. Each command turns its options into a request and prints the response.
 * Start at {@link io.shareddb.server.launcher.management.ManagementCommands}. */
@NullMarked
package io.shareddb.server.launcher.management;

import org.jspecify.annotations.NullMarked;
