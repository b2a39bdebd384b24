/** The layout of a node's files, and the lock that ensures that only one process uses them. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.node.layout;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
