/** Creates the engine that a node's settings specify, and probes it before the node joins a cluster. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.node.engine;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
