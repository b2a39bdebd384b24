/**
 * Failure detection for the local engine: failed starts, crashes, missing answers, and an applier that lags or stops.
 * These classes observe and count. The role decides on the response.
 */
@NullMarked
package io.shareddb.cluster.role.health;

import org.jspecify.annotations.NullMarked;
