/** Preloads libraries for a node, and closes its parts in the reverse order of their creation. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.node.lifecycle;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
