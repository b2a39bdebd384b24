/** Adapts a running node to its load: group commit, parallel apply, flow control and shared global variables. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.role.tuning;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
