/**
 * Statements that the proxy answers itself: its own variables, {@code KILL}, the process list and the binlog.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.local;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
