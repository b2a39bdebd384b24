/**
 * Compares an engine's data with the committed history, and persists the state of that data across restarts. Start at
 * {@link io.shareddb.cluster.role.reconcile.Reconciler}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.role.reconcile;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
