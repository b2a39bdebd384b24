/** The services that all sessions of a proxy share. Start at {@link io.shareddb.proxy.postgresql.node.ProxyNode}. */
@NullMarked
package io.shareddb.proxy.postgresql.node;

import org.jspecify.annotations.NullMarked;
