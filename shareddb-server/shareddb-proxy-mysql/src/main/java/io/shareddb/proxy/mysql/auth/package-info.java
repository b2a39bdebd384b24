/**
 * Authentication: allowed client addresses, accounts, failed logins, client TLS, and the credentials of other nodes.
 */
@NullMarked
package io.shareddb.proxy.mysql.auth;

import org.jspecify.annotations.NullMarked;
