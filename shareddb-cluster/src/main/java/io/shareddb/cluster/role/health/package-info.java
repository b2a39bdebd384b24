/**
 * Failure detection for the local engine: failed starts, crashes, missing responses, and an applier that lags or stops.
 * These classes observe and count. The role decides how to react.
 */
@NullMarked
package io.shareddb.cluster.role.health;

import org.jspecify.annotations.NullMarked;
