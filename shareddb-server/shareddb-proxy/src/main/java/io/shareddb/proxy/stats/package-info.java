/**
 * Statistics on the cost of statements, by digest and for individual slow statements. Start at
 * {@link StatementStatistics}.
 */
@NullMarked
package io.shareddb.proxy.stats;

import org.jspecify.annotations.NullMarked;
