/**
 * Manages engines that the operator does not run itself. This package waits for an engine, examines it, claims it for
 * one node, and detects its restarts. Start at {@link io.shareddb.engine.mysql.external.ExternalEngine}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.external;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
