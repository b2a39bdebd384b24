/** The parameters of a login, and the exchanges that prove the identity of a client or a peer. */
@NullMarked
package io.shareddb.proxy.postgresql.auth;

import org.jspecify.annotations.NullMarked;
