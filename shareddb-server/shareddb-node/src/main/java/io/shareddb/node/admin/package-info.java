/**
 * Provides the management API with node data beyond the cluster state: sessions, statistics, metrics, settings and SQL
 * access.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.node.admin;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
