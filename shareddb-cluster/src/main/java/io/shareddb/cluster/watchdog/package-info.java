/** Detects from outside that a thread or a disk of this node hangs, and takes the node out of service. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.watchdog;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
