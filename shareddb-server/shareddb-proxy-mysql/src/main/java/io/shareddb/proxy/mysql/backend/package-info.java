/** Connections from the proxy to engines and to other nodes' proxies, and their pool. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.backend;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
