/**
 * Routes a command to an engine, relays the response and tracks its effects. Start at
 * {@link io.shareddb.proxy.mysql.execution.CommandExecutor}.
 */
@NullMarked
package io.shareddb.proxy.mysql.execution;

import org.jspecify.annotations.NullMarked;
