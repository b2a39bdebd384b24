/** The evidence by which a node decides whether an unanswered commit reached the log. Start at {@link CommitTrace}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.history.outcome;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
