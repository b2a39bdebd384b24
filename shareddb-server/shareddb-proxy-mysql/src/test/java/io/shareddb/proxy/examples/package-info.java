/** An example that runs the proxy without a node. */
@NullMarked
package io.shareddb.proxy.examples;

import org.jspecify.annotations.NullMarked;
