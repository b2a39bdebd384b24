/** Defines the MySQL number, SQLSTATE and message of every error that the proxy itself sends to clients. */
@NullMarked
package io.shareddb.proxy.mysql.wire;

import org.jspecify.annotations.NullMarked;
