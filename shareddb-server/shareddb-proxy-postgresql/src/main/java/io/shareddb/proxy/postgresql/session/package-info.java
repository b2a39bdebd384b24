/** The sessions of logged-in clients and peers. Start at {@link io.shareddb.proxy.postgresql.session.ProxySession}. */
@NullMarked
package io.shareddb.proxy.postgresql.session;

import org.jspecify.annotations.NullMarked;
