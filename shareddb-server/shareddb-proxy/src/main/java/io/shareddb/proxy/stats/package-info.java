/**
 * The counters of a proxy, the activity of its sessions, and statistics on the cost of statements. Start at
 * {@link ProxyMetrics} or {@link StatementStatistics}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.stats;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
