/**
 * Replaces an engine's data with a snapshot from another node. Start at {@link
 * io.shareddb.cluster.repair.SnapshotInstaller}.
 */
@NullMarked
package io.shareddb.cluster.repair;

import org.jspecify.annotations.NullMarked;
