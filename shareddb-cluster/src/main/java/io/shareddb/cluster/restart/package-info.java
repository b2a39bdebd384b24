/**
 * Restarts the engines of a cluster one at a time. {@link io.shareddb.cluster.restart.RollingRestart} decides when a
 * node takes its turn, and {@link io.shareddb.cluster.restart.EngineRestart} stops one engine without disturbing its
 * clients.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.restart;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
