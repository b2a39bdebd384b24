/**
 * A client for the management API, with failover between nodes, authentication, structured errors and event streams.
 * This package does not depend on the command line. Start at {@link io.shareddb.launcher.client.ManagementClient}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.launcher.client;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
