/**
 * The command loop of a client session: login, command parsing and idle timeouts. Start at
 * {@link io.shareddb.proxy.mysql.session.ProxySession}.
 */
@NullMarked
package io.shareddb.proxy.mysql.session;

import org.jspecify.annotations.NullMarked;
