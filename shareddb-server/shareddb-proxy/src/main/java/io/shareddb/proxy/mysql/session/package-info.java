/**
 * The loop of a client's session: login, parsing of commands and idle limits. Start at
 * {@link io.shareddb.proxy.mysql.session.ProxySession}.
 */
@NullMarked
package io.shareddb.proxy.mysql.session;

import org.jspecify.annotations.NullMarked;
