/**
 * Repairs a node: replaces its engine's data with a snapshot from another node, or replaces its unusable Raft log.
 * Start at {@link io.shareddb.cluster.repair.SnapshotInstaller}.
 */
@NullMarked
package io.shareddb.cluster.repair;

import org.jspecify.annotations.NullMarked;
