/**
 * The state that the proxy keeps for a session between commands. This package depends on neither the session nor its
 * client.
 */
@NullMarked
package io.shareddb.proxy.mysql.state;

import org.jspecify.annotations.NullMarked;
