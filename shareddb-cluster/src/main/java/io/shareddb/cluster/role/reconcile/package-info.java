/**
 * Compares an engine's data with the committed history, and stores the facts about that data which must survive a
 * restart. Start at {@link io.shareddb.cluster.role.reconcile.Reconciler}.
 */
@NullMarked
package io.shareddb.cluster.role.reconcile;

import org.jspecify.annotations.NullMarked;
