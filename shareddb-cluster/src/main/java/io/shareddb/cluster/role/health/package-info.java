/**
 * Failure detection for the local engine: failed starts, crashes, missing responses, and an applier that lags or stops.
 * These classes observe and count. The role decides how to react.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.role.health;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
