/**
 * Repairs a node: replaces its engine's data with a snapshot from another node, or replaces its unusable Raft log.
 * Start at {@link io.shareddb.cluster.repair.SnapshotInstaller}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.repair;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
