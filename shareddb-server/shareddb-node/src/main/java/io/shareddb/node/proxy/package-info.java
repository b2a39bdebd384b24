/** Gives the proxy its configuration and its view of the node. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.node.proxy;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
