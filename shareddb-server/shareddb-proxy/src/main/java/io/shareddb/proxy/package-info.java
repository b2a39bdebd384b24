/**
 * The interfaces between a node and its proxy, which are independent of the wire protocol. Start at
 * {@link io.shareddb.proxy.ClientEndpoint}.
 */
@NullMarked
package io.shareddb.proxy;

import org.jspecify.annotations.NullMarked;
