/**
 * Cluster status, events and metrics, available on every node. Each node runs a
 * {@link io.shareddb.api.admin.monitor.ClusterMonitor}, which keeps a report of each peer.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.admin.monitor;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
