/** Connections from the proxy to engines and to other nodes' proxies, and their pool. */
@NullMarked
package io.shareddb.proxy.mysql.backend;

import org.jspecify.annotations.NullMarked;
