/**
 * Records which client ran a transaction. The Raft log does not contain this information, so the node that accepted the
 * commit stores it in local files.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.history.origin;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
