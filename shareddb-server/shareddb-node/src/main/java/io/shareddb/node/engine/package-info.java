/** Creates the engine that a node's settings specify, and probes it before the node joins a cluster. */
@NullMarked
package io.shareddb.node.engine;

import org.jspecify.annotations.NullMarked;
