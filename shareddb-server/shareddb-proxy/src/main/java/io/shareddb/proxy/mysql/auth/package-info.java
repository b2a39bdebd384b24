/**
 * Who may log in: client addresses, accounts, failed logins, TLS towards clients, and the credentials of other nodes.
 */
@NullMarked
package io.shareddb.proxy.mysql.auth;

import org.jspecify.annotations.NullMarked;
