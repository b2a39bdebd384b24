/**
 * Authentication: allowed client addresses, accounts, failed logins, client TLS, and the credentials of other nodes.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.auth;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
