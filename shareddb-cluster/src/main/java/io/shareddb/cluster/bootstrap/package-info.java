/**
 * Forms exactly one cluster from new nodes. Start at {@link io.shareddb.cluster.bootstrap.Bootstrap}.
 *
 * <pre>
 * New ──all CLUSTER_SIZE new nodes reachable, lowest id writes the plan──► Accepted ──all accepted──► Formed
 *  └───── accepts the plan of the lowest id, or of a formed cluster that lists it ──┘
 * </pre>
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.bootstrap;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
