/**
 * Routes a command to an engine, relays the response and tracks its effects. Start at
 * {@link io.shareddb.proxy.mysql.execution.CommandExecutor}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.execution;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
