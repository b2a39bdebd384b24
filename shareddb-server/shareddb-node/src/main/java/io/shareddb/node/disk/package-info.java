/** Measures the space that a node's files occupy. Start at {@link io.shareddb.node.disk.DiskUsageMeter}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.node.disk;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
