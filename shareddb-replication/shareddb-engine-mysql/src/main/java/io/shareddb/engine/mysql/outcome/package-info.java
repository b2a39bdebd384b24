/** Tells a client that lost its connection whether its commit happened. Start at {@link CommitOutcomes}. */
@NullMarked
package io.shareddb.engine.mysql.outcome;

import org.jspecify.annotations.NullMarked;
