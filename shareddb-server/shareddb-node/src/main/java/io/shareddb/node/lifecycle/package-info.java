/** Preloads libraries for a node, and closes its parts in the reverse order of their creation. */
@NullMarked
package io.shareddb.node.lifecycle;

import org.jspecify.annotations.NullMarked;
