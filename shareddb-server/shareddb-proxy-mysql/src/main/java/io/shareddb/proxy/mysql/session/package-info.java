/**
 * The command loop of a client session: login, command parsing and idle timeouts. Start at
 * {@link io.shareddb.proxy.mysql.session.ProxySession}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.session;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
