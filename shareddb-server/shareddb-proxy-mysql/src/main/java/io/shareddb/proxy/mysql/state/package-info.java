/**
 * The state that the proxy keeps for a session between commands. This package depends on neither the session nor its
 * client.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.state;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
