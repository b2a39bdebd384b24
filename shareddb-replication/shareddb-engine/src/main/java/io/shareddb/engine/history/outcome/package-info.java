/**
 * Lets a client that lost its connection find out whether its transaction committed. Start at {@link CommitOutcomes}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.history.outcome;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
