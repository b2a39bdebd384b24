/**
 * Provides the management API with node data beyond the cluster state: sessions, statistics, metrics, settings and SQL
 * access.
 */
@NullMarked
package io.shareddb.node.admin;

import org.jspecify.annotations.NullMarked;
