/** Classifies commands and replies, and defines the proxy's refusals and errors. Knows no connections. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mongodb.command;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
