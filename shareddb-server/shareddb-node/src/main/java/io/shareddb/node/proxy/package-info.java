/** Gives the proxy its configuration and its view of the node. */
@NullMarked
package io.shareddb.node.proxy;

import org.jspecify.annotations.NullMarked;
