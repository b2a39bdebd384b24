/**
 * What can be seen of the cluster at any of its nodes. Each node keeps a {@link
 * io.shareddb.api.admin.monitor.ClusterMonitor}, which asks the others once a second what only they know.
 */
@NullMarked
package io.shareddb.api.admin.monitor;

import org.jspecify.annotations.NullMarked;
