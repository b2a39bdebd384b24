/** The services that all sessions of a proxy share. Start at {@link io.shareddb.proxy.postgresql.node.ProxyNode}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.postgresql.node;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
