/**
 * A client's session: the life of its commands, its state, and the connections to engines that execute them. Start at
 * {@link io.shareddb.proxy.mysql.session.ProxySession}.
 */
@NullMarked
package io.shareddb.proxy.mysql.session;

import org.jspecify.annotations.NullMarked;
