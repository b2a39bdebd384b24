/**
 * Describes the work for which a session needs a backend, and receives long statements. Start at
 * {@link io.shareddb.proxy.mysql.command.Request}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.command;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
