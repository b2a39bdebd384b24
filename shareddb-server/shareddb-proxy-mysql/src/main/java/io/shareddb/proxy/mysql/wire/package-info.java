/** Defines the MySQL number, SQLSTATE and message of every error that the proxy itself sends to clients. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.wire;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
