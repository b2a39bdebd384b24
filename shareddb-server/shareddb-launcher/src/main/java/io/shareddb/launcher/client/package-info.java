/**
 * A client of the management API: any of several nodes, a login, errors as fields, streams of events. Knows nothing of
 * the command line. Start at {@link io.shareddb.launcher.client.ManagementClient}.
 */
@NullMarked
package io.shareddb.launcher.client;

import org.jspecify.annotations.NullMarked;
