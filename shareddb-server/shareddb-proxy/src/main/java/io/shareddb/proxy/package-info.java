/**
 * The interfaces between a node and its proxy, which are independent of the wire protocol. Start at
 * {@link io.shareddb.proxy.ClientEndpoint}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
