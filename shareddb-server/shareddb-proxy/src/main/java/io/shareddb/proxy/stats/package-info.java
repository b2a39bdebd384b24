/** What statements cost, by their digest and one by one. Start at {@link StatementStatistics}. */
@NullMarked
package io.shareddb.proxy.stats;

import org.jspecify.annotations.NullMarked;
