/** The sessions of logged-in clients and peers. Start at {@link io.shareddb.proxy.postgresql.session.ProxySession}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.postgresql.session;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
