/** The commands that call the API of a cluster. Each command turns its options into a request and prints the response.
 * Start at {@link io.shareddb.launcher.admin.ManagementCommands}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.launcher.admin;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
