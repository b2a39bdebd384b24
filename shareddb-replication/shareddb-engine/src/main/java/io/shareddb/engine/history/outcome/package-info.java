/**
 * Lets a client that lost its connection find out whether its transaction committed. Start at {@link CommitOutcomes}.
 */
@NullMarked
package io.shareddb.engine.history.outcome;

import org.jspecify.annotations.NullMarked;
