/** Creates the engine that a node's settings specify, and the connections that administer it. */
@NullMarked
package io.shareddb.node.engine;

import org.jspecify.annotations.NullMarked;
