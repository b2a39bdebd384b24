/** The parameters of a login, and the exchanges that prove the identity of a client or a peer. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.postgresql.auth;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
