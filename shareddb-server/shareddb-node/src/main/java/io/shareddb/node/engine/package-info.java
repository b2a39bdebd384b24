/** Creates the engine that a node's settings ask for, and the connections that administer it. */
@NullMarked
package io.shareddb.node.engine;

import org.jspecify.annotations.NullMarked;
